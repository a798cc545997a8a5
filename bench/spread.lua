-- Each request is a new user's like of the next of 10,000 posts. SIDE in the environment keeps two loads apart.
local thread_number = 0
function setup(thread)
  thread:set("id", thread_number)
  thread_number = thread_number + 1
end
function init(args)
  n = 0
  prefix = (os.getenv("SIDE") or "x") .. os.time() .. "-" .. id .. "-"
end
function request()
  n = n + 1
  return wrk.format("POST", "/v1/posts/p" .. (n * 7919 % 10000) .. "/likes", { ["X-User-Id"] = prefix .. n }, nil)
end
