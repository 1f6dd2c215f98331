package checker

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker/linearizable"
)

func TestLinearizable(t *testing.T) { runCases(t, "linearizable", linearizable.Check) }

func TestRevisions(t *testing.T) { runCases(t, "revisions", alone(followRevisions)) }

func TestLeaderTerms(t *testing.T) { runCases(t, "leader-terms", checkLeaderTerms) }

func TestClient(t *testing.T)  { runCases(t, "client", checkClient) }
func TestCrashes(t *testing.T) { runCases(t, "crashes", checkCrashes) }

func TestPowerCuts(t *testing.T) { runCases(t, "power-cuts", checkPowerCuts) }

func TestActivity(t *testing.T) { runCases(t, "activity", alone(followActivity)) }
