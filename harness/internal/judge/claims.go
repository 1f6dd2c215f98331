package judge

import (
	"errors"

	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// ParseClaims reads a scenario's claims, all errors at once.
func ParseClaims(stated []scenarios.Claim) (all []claims.Claim, err error) {
	var wrong []error
	for _, s := range stated {
		c, err := claims.Parse(s.Expr)
		if err != nil {
			wrong = append(wrong, err)
			continue
		}
		c.File, c.Line, c.HeldRate = s.File, s.Line, s.HeldRate
		all = append(all, c)
	}
	return all, errors.Join(wrong...)
}
