package members

// SetEnv replaces the environment variables, from the next start on.
func (m *Member) SetEnv(env []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.Env = env
}
