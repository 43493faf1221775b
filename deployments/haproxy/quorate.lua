-- The agents (haproxy.cfg lists them) count by user if the client is logged in, otherwise by address, and cap each
-- address as a whole (rules/api.yaml). Their 429 goes to the client as it is, and so does a 400, for example if there
-- are two X-User fields. This fails open: it admits every request whose check fails or times out.
local function has(txn, header)
  return (txn.f:req_fhdr(header, 1) or "") ~= ""
end

local function is_preflight(txn)
  return txn.sf:method() == "OPTIONS" and has(txn, "origin") and has(txn, "access-control-request-method")
end

local function is_grpc(txn)
  return (txn.f:req_fhdr("content-type", 1) or ""):match("^[^+]*") == "application/grpc"
end

core.register_action("quorate", {"http-req"}, function(txn)
  local user = txn.http:req_get_headers()["x-user"]
  local query = "domain=api&descriptor=remote_address%3Dclient:ip"
  local is_anonymous = not user or user[0] == "" and not user[1]
  -- A browser's CORS preflight names no user, so it counts only by address.
  if not (is_anonymous and is_preflight(txn)) then
    query = query .. "&user=header:X-User,else:anonymous=true,remote_address=client:ip"
  end
  local answer = core.httpclient():get{
    url = "http://127.0.0.1:10081/v1/check?" .. query,
    -- Send only the headers that the check needs: the agent obeys some others.
    headers = {
      ["X-User"] = user,
      ["X-Forwarded-For"] = {txn.f:src()},
      ["Content-Type"] = is_grpc(txn) and {"application/grpc"} or nil,
    },
    timeout = 3000, -- milliseconds; above the timeouts in haproxy.cfg, because this client repeats a late request
  }
  if answer.status == 200 then -- haproxy.cfg adds these to the application's response
    for _, name in ipairs{"limit", "remaining", "reset"} do
      local values = answer.headers["x-ratelimit-" .. name]
      if values then txn:set_var("txn.quorate_" .. name, values[0]) end
    end
  end
  if answer.status < 400 or answer.status >= 500 then return end
  local reply = txn:reply{status = answer.status, body = answer.body}
  for name, values in pairs(answer.headers) do
    if name:find("ratelimit") or name == "retry-after" or name == "content-type" or name == "grpc-status" then
      reply:add_header(name, values[0])
    end
  end
  txn:done(reply)
end)
