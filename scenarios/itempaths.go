package scenarios

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// itemPath matches the path of a field in one item of a list, such as faults.at[0].shape.
var itemPath = regexp.MustCompile(`^([a-z.-]+)\[(\d{1,6})\]\.(.+)$`)

// itemList is a list whose items have fields.
type itemList interface {
	row() object
	items() []object
}

// items returns the fields of each item. It copies the list first, because scenarios may share it.
func (v rows[T]) items() (all []object) {
	*v.to = slices.Clone(*v.to)
	for i := range *v.to {
		all = append(all, v.fields(&(*v.to)[i]))
	}
	return all
}

// splitItemPath resolves the list that a path leads into. list is nil for any other path.
func (o object) splitItemPath(path string) (list itemList, index int, name string) {
	match := itemPath.FindStringSubmatch(path)
	if match == nil || o.at(match[1]) == nil {
		return nil, 0, ""
	}
	list, _ = o.at(match[1]).value.(itemList)
	index, _ = strconv.Atoi(match[2]) // the pattern only allows a few digits
	return list, index, match[3]
}

// axisField returns a scratch field on which to validate the values of an axis, or nil, and the paths that are allowed in its place.
func axisField(path string, names Names) (f *field, allowed []string) {
	all := table(Default(), names)
	if list, _, name := all.splitItemPath(path); list != nil {
		return list.row().at(name), list.row().paths(path[:len(path)-len(name)])
	}
	return all.at(path), all.paths("")
}

// applySettings gives a scenario the validated settings of a cell. Fields of items come last, because another axis may replace their list.
func applySettings(s *Scenario, settings []setting) error {
	for _, set := range settings {
		if f := table(s, Names{}).at(set.path); f != nil {
			f.value.read(newParser("", "", nil), set.node)
		}
	}
	earlier := s.Faults.At // items copies the list
	for _, set := range settings {
		list, index, name := table(s, Names{}).splitItemPath(set.path)
		if list == nil {
			continue
		}
		items := list.items()
		if index >= len(items) {
			return fmt.Errorf("matrix: axis %s: that list has %s in scenario %s; indexes start at 0", set.path, spelling.Count(len(items), "item"), s.Name)
		}
		items[index].at(name).value.read(newParser("", "", nil), set.node)
	}
	for i, before := range earlier {
		if step := &s.Faults.At[i]; step.Do != before.Do || step.Shape != before.Shape {
			step.Do, step.Shape = faultnames.Vary(before.Shape, step.Do, step.Shape)
		}
	}
	s.Faults.At = slices.DeleteFunc(s.Faults.At, Step.isLeftOut)
	for _, set := range settings {
		s.dropDetails(set.path)
	}
	return nil
}

// dropDetails resets the fields that only refine the one with a path, if an axis or a flag has turned that off. They would make the scenario invalid.
func (s *Scenario) dropDetails(path string) {
	switch {
	case path == "load.fill" && s.Load.Fill == 0:
		s.Load.FillSizes, s.Load.FillVersions = nil, 0
	case path == "target.from" && len(s.Target.From) == 0:
		s.Target.Reveal = false
	case path == "faults.storm.of" && len(s.Faults.Storm.Of) == 0:
		s.Faults.Storm = Storm{}
	case strings.HasPrefix(path, "faults.at") && len(s.Faults.At) == 0:
		s.Faults.Repeat = Repeat{}
	}
}
