package etcd

import (
	"context"
	"sync"

	"github.com/whitewater-kv/whitewater/history"
)

// keyring has the accounts of all users at all addresses. Each address has tokens of its own, because members expire them
// independently, and a restarted member may not know a token.
type keyring struct {
	name, password string // for requests that name no user; "" = no login
	// early says that a member may not require a login yet. Requests that name no user are sent without a token then.
	early bool

	mu       sync.Mutex
	accounts map[[2]string]*account
}

// account returns a user's account at an address; nil = no login. user is a request's.
func (k *keyring) account(addr, user string) *account {
	if k.name == "" {
		return nil
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	of := [2]string{addr, user}
	if k.accounts[of] == nil {
		a := newAccount(history.Login(user))
		if user == "" {
			a = newAccount(k.name, k.password)
			a.early = k.early
		}
		if k.accounts == nil {
			k.accounts = make(map[[2]string]*account)
		}
		k.accounts[of] = a
	}
	return k.accounts[of]
}

// logOut has all users log in again before their next requests.
func (k *keyring) logOut() {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, a := range k.accounts {
		a.held.Store(nil)
	}
}

type accountKey struct{}

// as returns a context for requests of a user, or false if the cluster has no users.
func (c *client) as(ctx context.Context, user string) (context.Context, bool) {
	if user == "" {
		return ctx, true
	}
	return context.WithValue(ctx, accountKey{}, c.keys.account(c.addr, user)), c.account != nil
}

// who returns the account that sends a request.
func (c *client) who(ctx context.Context) *account {
	if c.account == nil {
		return nil
	}
	if a, ok := ctx.Value(accountKey{}).(*account); ok {
		return a
	}
	return c.account
}
