-- One user, LIKER in the environment, likes a new post with each request.
local headers = { ["X-User-Id"] = os.getenv("LIKER") }
local prefix = "/v1/posts/p" .. os.time() .. "-"
local n = 0
function request()
  n = n + 1
  return wrk.format("POST", prefix .. n .. "/likes", headers, nil)
end
