package main

import (
	"strings"
	"testing"
)

func TestOnlySettingsOfTheServerAreNoted(t *testing.T) {
	if notes := unusedServerVariables([]string{"ETCDCTL_API=3", "ETCD_NAME=", "MY_ETCD_NAME=a", "ETCD_UNSUPPORTED_ARCH=arm64"}); notes != nil {
		t.Error(notes)
	}
	note := strings.Join(unusedServerVariables([]string{"ETCD_ROOT_PASSWORD=se=cret"}), "")
	if !strings.HasPrefix(note, "ETCD_ROOT_PASSWORD didn't reach") || strings.Contains(note, "cret") {
		t.Error(note)
	}
}
