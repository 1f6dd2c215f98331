package faultnames

import (
	"strings"
)

// Roles splits a target that lists members by role, such as "leader,follower". It returns nil for any other target.
func Roles(target string) []string {
	roles := strings.Split(target, ",")
	for _, role := range roles {
		if role != "leader" && role != "follower" {
			return nil
		}
	}
	if strings.Count(target, "leader") > 1 {
		return nil
	}
	return roles
}
