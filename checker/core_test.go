package checker

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker/assertions"
	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/client"
	"github.com/whitewater-kv/whitewater/checker/health"
	"github.com/whitewater-kv/whitewater/checker/keys"
	"github.com/whitewater-kv/whitewater/checker/leaks"
	"github.com/whitewater-kv/whitewater/checker/linearizable"
	"github.com/whitewater-kv/whitewater/checker/lists"
	"github.com/whitewater-kv/whitewater/checker/powercuts"
)

func TestLinearizable(t *testing.T) { runCases(t, "linearizable", linearizable.Check) }

func TestRevisions(t *testing.T) { runCases(t, "revisions", check.Alone(keys.Revisions)) }

func TestLeaderTerms(t *testing.T) { runCases(t, "leader-terms", checkLeaderTerms) }

func TestClient(t *testing.T)  { runCases(t, "client", client.Check) }
func TestCrashes(t *testing.T) { runCases(t, "crashes", health.Crashes) }

func TestRecoveryCases(t *testing.T) { runCases(t, "recovery", health.Recovery) }

func TestLeaks(t *testing.T)      { runCases(t, "leaks", leaks.Check) }
func TestAssertions(t *testing.T) { runCases(t, "assertions", assertions.Check) }
func TestPowerCuts(t *testing.T)  { runCases(t, "power-cuts", powercuts.Check) }

func TestActivity(t *testing.T) { runCases(t, "activity", check.Alone(health.Activity)) }

func TestLists(t *testing.T) { runCases(t, "lists", check.Alone(lists.Lists)) }
