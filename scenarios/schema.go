package scenarios

import (
	"encoding/json"
)

// schema is a JSON schema or a part of one.
type schema map[string]any

// Schema returns the JSON schema of scenario files, for editors.
func Schema(names Names) []byte {
	s := table(Default(), names).schema()
	s["$schema"] = "https://json-schema.org/draft/2020-12/schema"
	s["title"] = "Whitewater scenario"
	s["required"] = []string{formatVersion}
	out, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		panic("scenarios: the schema is made of plain values: " + err.Error())
	}
	return append(out, '\n')
}

func (o object) schema() schema {
	properties := schema{}
	for _, f := range o {
		property := f.value.schema()
		property["description"] = f.doc
		properties[f.name] = property
	}
	return schema{"type": "object", "additionalProperties": false, "properties": properties}
}

func (v text) schema() schema { return schema{"type": []string{"string", "number"}} }

func (v choice) schema() schema { return words(v.allowed) }

func (v boolean) schema() schema { return schema{"type": "boolean"} }

func (v quantity) schema() schema {
	s := schema{"type": "string", "pattern": v.pattern}
	if v.kind == "number" {
		return schema{"type": "integer", "minimum": 0}
	}
	if v.bare {
		s["type"] = []string{"string", "number"}
		s["minimum"] = 0
	}
	return s
}

func (v wordList) schema() schema {
	one := words(v.allowed)
	return schema{"anyOf": []schema{one, {"type": "array", "items": one, "uniqueItems": true}}}
}

func (v quantities[T]) schema() schema {
	return schema{"type": "object", "additionalProperties": v.of(nil).schema()}
}

func (v texts) schema() schema {
	return schema{"type": "object", "additionalProperties": schema{"type": []string{"string", "number", "boolean"}}}
}

func (v rows[T]) schema() schema {
	item := v.row().schema()
	item["required"] = v.required
	return schema{"type": "array", "items": item}
}

func (v claims) schema() schema { return schema{"type": "array", "items": schema{"type": "string"}} }

func (v textList) schema() schema { return schema{"type": "array", "items": schema{"type": "string"}} }

func (v versionField) schema() schema { return schema{"const": Version} }

func words(allowed []string) schema {
	if len(allowed) == 0 {
		return schema{"type": "string"}
	}
	return schema{"enum": allowed}
}
