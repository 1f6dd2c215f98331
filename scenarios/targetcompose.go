package scenarios

import (
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/whitewater-kv/whitewater/internal/stores/compose"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
)

// composeOf is the compose field of a target file: the names of files, or an object that has them.
type composeOf struct {
	readOnly
	to **compose.Project
}

func (composeOf) fields(r *compose.Request) object {
	return object{
		{"file", "the Compose file, relative to the target file, with its `.override` file; or several, as with `docker compose -f`", oneOrMore{to: &r.Files}},
		{"members", "the services that are members, as `NAME`, or as `NAME:PORT` with the port for clients; default: those that share an image and are alike", oneOrMore{to: &r.Members}},
		{"setup", "services that prepare the cluster; they run in order when all members are ready, and each is repeated until it exits with 0", oneOrMore{to: &r.Setup}},
		{"data", "directories in the containers that start empty, or with the image's files, and that disk faults reach, as they do volumes; other bind mounts then keep your files", oneOrMore{to: &r.Data}},
	}
}

func (v composeOf) read(p *parser, n *yaml.Node) {
	project, before := &compose.Project{}, len(p.problems)
	if n.Kind != yaml.MappingNode {
		oneOrMore{to: &project.Files}.read(p, n)
	} else {
		v.fields(&project.Request).read(p, n)
	}
	if (len(project.Files) == 0 || slices.Contains(project.Files, "")) && len(p.problems) == before {
		p.problem(n, "compose: missing file: it is the path of the Compose file, such as docker-compose.yml")
	}
	*v.to = project
}

func (composeOf) form() string { return "file, or fields" }

// oneOrMore is a list of words, which needs no brackets if it only has one.
type oneOrMore wordsOf

func (v oneOrMore) read(p *parser, n *yaml.Node) { *v.to = p.scalars(n, "word") }

func (v oneOrMore) form() string { return wordsOf(v).form() }

// settleCompose gives a store with a Compose file its command, and rejects the fields that it would ignore.
func (p *parser) settleCompose(s *target.Store) {
	if s.Compose == nil {
		return
	}
	for _, field := range []string{"command", "files", "peers", "simulate.server"} {
		if n := p.nodes[field]; n != nil {
			p.problem(n, field+" can't be combined with compose: the Compose file says how members are started")
		}
	}
	s.Command = compose.Command()
}
