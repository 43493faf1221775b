-- The agents (haproxy.cfg lists them) count by user and by address (rules/api.yaml). Their 429 goes to the client as it is, and so
-- does a 400, for example if there are two X-User fields. While no agent answers, requests pass.
core.register_action("quorate", {"http-req"}, function(txn)
  local answer = core.httpclient():get{
    url = "http://127.0.0.1:10081/v1/check?domain=api&user=header:X-User&descriptor=remote_address%3Dclient:ip",
    -- Send only the headers that the query names: the agent obeys some others.
    headers = {["X-User"] = txn.http:req_get_headers()["x-user"], ["X-Forwarded-For"] = {txn.f:src()}},
    timeout = 3000, -- milliseconds; above the timeouts in haproxy.cfg, because this client repeats a late request
  }
  if answer.status < 400 or answer.status >= 500 then return end
  local reply = txn:reply{status = answer.status, body = answer.body}
  for name, values in pairs(answer.headers) do
    if name:find("ratelimit") or name == "retry-after" or name == "content-type" then
      reply:add_header(name, values[0])
    end
  end
  txn:done(reply)
end)
