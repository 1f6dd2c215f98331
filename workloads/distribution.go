package workloads

import (
	"math"
	"math/bits"
	"math/rand/v2"
)

// skew is the exponent of YCSB's Zipf distribution. The standard library's needs one above 1.
const skew = 0.99

// zipf draws ranks from 0, where the chance of rank r is about proportional to 1/(r+1)^skew. Like YCSB, it uses the
// method of Gray et al., "Quickly Generating Billion-Record Synthetic Databases" (1994).
type zipf struct{ ranks, sum, eta float64 }

var sumOfTwo = weightSum(2)

func newZipf(ranks float64) zipf {
	sum := weightSum(ranks)
	return zipf{ranks, sum, (1 - math.Pow(2/ranks, 1-skew)) / (1 - sumOfTwo/sum)}
}

func (z zipf) draw(rng *rand.Rand) uint64 {
	switch u := rng.Float64(); {
	case u*z.sum < 1:
		return 0
	case u*z.sum <= sumOfTwo:
		return 1
	default:
		return uint64(min(z.ranks-1, z.ranks*math.Pow(z.eta*u-z.eta+1, 1/(1-skew))))
	}
}

// weightSum adds up the weights of all ranks. After the first few, an integral is as good as their sum.
func weightSum(ranks float64) (sum float64) {
	exact := min(ranks, 10)
	for rank := 1.0; rank <= exact; rank++ {
		sum += math.Pow(rank, -skew)
	}
	return sum + (math.Pow(ranks+.5, 1-skew)-math.Pow(exact+.5, 1-skew))/(1-skew)
}

// popularity has as many ranks as YCSB scatters over the keys, whatever their number. So the hottest key always gets
// about 4 % of the requests.
var popularity = newZipf(1e10)

// scatter maps a number to one below n, so that neighbors end up far apart. It is the last step of SplitMix64.
func scatter(number uint64, n int) int {
	number += 0x9e3779b97f4a7c15
	number = (number ^ number>>30) * 0xbf58476d1ce4e5b9
	number = (number ^ number>>27) * 0x94d049bb133111eb
	return int((number ^ number>>31) % uint64(n))
}

// keyOfRank maps a rank to one of n keys, of which the first were preloaded. Each inserted key takes an equal share of the ranks, and all other
// ranks keep their keys, so hot keys stay hot. This is jump consistent hashing.
func keyOfRank(rank uint64, preloaded, n int) int {
	const resolution = 1 << 30
	key := scatter(rank, preloaded)
	for keys := preloaded; keys < n; keys = key + 1 {
		draw := 1 + scatter(rank^bits.Reverse64(uint64(keys)), resolution)
		next := int64(keys) * resolution / int64(draw)
		if next >= int64(n) {
			break
		}
		key = int(next)
	}
	return key
}

// among chooses one of n keys, of which the last is the newest. In order, all workers go through the keys together.
func (g *benchmark) among(n int) int {
	switch {
	case g.Sequential:
		return int((g.shared.turns.Add(1) - 1) % int64(n))
	case g.Distribution == "zipf":
		return keyOfRank(popularity.draw(g.rng), g.size, n)
	case g.Distribution == "latest":
		if g.ages.ranks != float64(n) {
			g.ages = newZipf(float64(n))
		}
		return n - 1 - int(g.ages.draw(g.rng))
	}
	return g.rng.IntN(n)
}
