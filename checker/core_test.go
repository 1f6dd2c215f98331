package checker

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/assertions"
	"github.com/whitewater-kv/whitewater/checker/internal/client"
	"github.com/whitewater-kv/whitewater/checker/internal/health"
	"github.com/whitewater-kv/whitewater/checker/internal/keys"
	"github.com/whitewater-kv/whitewater/checker/internal/leaks"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable"
	"github.com/whitewater-kv/whitewater/checker/internal/lists"
	"github.com/whitewater-kv/whitewater/checker/internal/powercuts"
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
