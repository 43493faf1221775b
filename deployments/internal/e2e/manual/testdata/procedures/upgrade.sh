#@ **3. See what the new cluster version changes
await_agents 4

#@ Do not put this off
says 'cluster version 17' quoratectl cluster status
await_agents 4
