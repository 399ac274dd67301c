# How this lab compares with the products that it names. See "Naming a product" in docs/adding-a-lab.md.

- items: [preset HAProxy 2.6.12]
  product: HAProxy 2.6.12
  behavior: >-
    Checks by TCP every 2 s, and marks a server down after 3 failures and up after 2 successes. Failed connections are
    retried on the same server, at most 1 s apart. At 200 requests per second, killing 1 of 3 servers failed 294 to 404
    requests.
  sources: [https://docs.haproxy.org/2.6/configuration.html, measured]
  model: Uses the same interval, thresholds and retries.
  tests: [labs/balance/tests/lab/products.rs::redispatch_masks_server_crash]
  difference: The first checks start at random times. HAProxy's were evenly spaced.

- items: ['preset HAProxy 2.6.12, redispatch']
  product: HAProxy 2.6.12
  behavior: '`option redispatch` lets a retry go to another server. Only the 1 or 2 requests in flight failed.'
  sources:
    - https://docs.haproxy.org/2.6/configuration.html
    - findings/haproxy-ignores-redispatch-interval.sh
    - measured
  model: Retries on a server that has not been tried.
  tests: [labs/balance/tests/lab/products.rs::redispatch_masks_server_crash]
  difference: >-
    Every retry is redispatched, as HAProxy does with `roundrobin` and `leastconn`, whatever the option's interval. It
    honours the interval for a request that a cookie binds to a server, and the model has no cookies.

- items: ['preset HAProxy 2.6.12, retries 0']
  product: HAProxy 2.6.12
  behavior: >-
    `fall` counts consecutive failures, so a server that passed one check in three was never marked down. 39% of clients
    got errors. A server that was up 23% of the time stayed in rotation.
  sources: [https://docs.haproxy.org/2.6/configuration.html, measured]
  model: Counts consecutive failures too.
  tests:
    - labs/balance/tests/lab/products.rs::flapping_server_fails_most_of_its_requests
    - labs/balance/tests/lab/products.rs::fall_threshold_applies_after_first_success

- items: ['preset HAProxy 2.6.12, TCP check', 'preset HAProxy 2.6.12, HTTP check', setting check_for]
  product: HAProxy 2.6.12
  behavior: >-
    By default a check only opens a connection. A hung server passed such checks until its backlog was full; HTTP checks
    detected it in 11.7 s.
  sources: [https://docs.haproxy.org/2.6/configuration.html, measured]
  model: A hung server accepts connections up to its queue limit, but never responds.
  tests: [labs/balance/tests/lab/products.rs::hang_detection_depends_on_check_kind]

- items:
    - preset HAProxy 2.6.12, leastconn, redispatch
    - preset HAProxy 2.6.12, leastconn, redispatch, slowstart 20s
  product: HAProxy 2.6.12
  behavior: >-
    `leastconn` sent 31 consecutive requests to a recovered server, or 7 with `slowstart`, which raises its weight
    linearly.
  sources: [https://docs.haproxy.org/2.6/configuration.html, measured]
  model: Sends a burst of about 30, or 8 with slow start.
  tests:
    - labs/balance/tests/lab/products.rs::slow_start_shortens_streak_to_recovered_server
    - labs/balance/tests/lab/products.rs::preset_runs_show_measured_behavior
  difference: The weight rises in tenths, and HAProxy's in sixteenths.

- items: [preset nginx 1.22.1]
  product: nginx 1.22.1
  behavior: >-
    Has only passive checks: one failure ejects a server for 10 s, and the request goes to the next. None of 4,500
    requests failed when 1 of 3 servers was killed.
  sources: [https://nginx.org/en/docs/http/ngx_http_upstream_module.html, measured]
  model: Does the same.
  tests: [labs/balance/tests/lab/products.rs::redispatch_masks_server_crash]
  difference: All nginx presets set the read timeout to 1 s, which is not nginx's default.

- items: ['preset nginx 1.22.1, least_conn', lesson least-connections]
  product: nginx 1.22.1 and HAProxy 2.6.12
  behavior: >-
    Least connections favours a server that fails at once: 75% of requests failed with nginx and 68% with HAProxy,
    against 33% with round robin.
  sources:
    - https://nginx.org/en/docs/http/ngx_http_upstream_module.html
    - https://docs.haproxy.org/2.6/configuration.html
    - measured
  model: Picks the server with the fewest outstanding requests.
  tests: [labs/balance/tests/lab/products.rs::least_connections_favors_fast_failing_server]
  difference: The share is higher here, because an error takes 9 ms rather than 20 to 30 ms.

- items: ['preset nginx 1.22.1, proxy_read_timeout 1s', 'preset nginx 1.22.1, 3 restarts']
  product: nginx 1.22.1
  behavior: >-
    One slow request, or one request during a restart of all servers, ejected all three. Clients got 502 for 8 to 9 s
    and for 8.6 to 10.9 s.
  sources: [https://nginx.org/en/docs/http/ngx_http_upstream_module.html, measured]
  model: Ejects each server that the request fails on.
  tests:
    - labs/balance/tests/lab/products.rs::one_request_ejects_all_servers
    - labs/balance/tests/lab/products.rs::preset_runs_show_measured_behavior
  difference: nginx counts whole seconds, so its ejection can last up to 11 s.

- items: [setting checks]
  product: Envoy, API v3
  behavior: '`max_ejection_percent` limits the share of ejected hosts, by default to 10%.'
  sources: [https://github.com/envoyproxy/envoy/blob/1282f875e97f/api/envoy/config/cluster/v3/outlier_detection.proto]
  model: Has a rule that limits ejections.
  difference: Envoy's percentage, its growing ejection time and its success-rate detection are not modelled.

- items: [setting check_us]
  product: HAProxy 2.6.12
  behavior: '`inter` defaults to 2 s. `fastinter` and `downinter` can change it according to the server''s state.'
  sources: [https://docs.haproxy.org/2.6/configuration.html]
  model: Checks at one fixed interval.
  tests: [labs/balance/tests/lab/products.rs::fall_threshold_applies_after_first_success]
  difference: There is no `fastinter` or `downinter`.

- items: [setting eject_us]
  product: nginx 1.22.1
  behavior: '`fail_timeout` defaults to 10 s. A sole server is never ejected.'
  sources: [https://nginx.org/en/docs/http/ngx_http_upstream_module.html, measured]
  model: Ejects a server for this long, unless it is the only one.
  tests:
    - labs/balance/tests/lab/real_systems.rs::only_server_is_never_ejected
    - labs/balance/tests/lab/products.rs::one_request_ejects_all_servers

- items: [setting eject_on]
  product: nginx 1.22.1
  behavior: >-
    Errors and timeouts always count as failures. Statuses 500, 502, 503, 504 and 429 count only if
    `proxy_next_upstream` lists them; 403 and 404 never do.
  sources: [https://nginx.org/en/docs/http/ngx_http_proxy_module.html#proxy_next_upstream]
  model: Counts either all error responses or none.
  tests: [labs/balance/tests/lab/products.rs::preset_runs_show_measured_behavior]
  difference: Responses have no status codes.

- items: [setting retry_on]
  product: nginx 1.22.1 and HAProxy 2.6.12
  behavior: >-
    HAProxy defaults to `retry-on conn-failure`. nginx also retries a request that it has sent, except for POST, LOCK
    and PATCH.
  sources:
    - https://docs.haproxy.org/2.6/configuration.html
    - https://nginx.org/en/docs/http/ngx_http_proxy_module.html#proxy_next_upstream
  model: Offers both policies.
  tests: [labs/balance/tests/lab/products.rs::redispatch_masks_server_crash]
  difference: Requests have no method, so the nginx policy treats each as a GET.

- items: [setting breaker_open_us]
  product: Traefik 3.7.1
  behavior: >-
    A breaker stays open for `fallbackDuration`, 10 s by default, and then admits traffic gradually. With 1 of 2 servers
    dead, it answered 600 of 600 requests outside the retries, and 35 inside them. With no earlier traffic, one
    failure opened it.
  sources:
    - https://github.com/traefik/traefik/blob/3240a8d69003/docs/content/reference/routing-configuration/http/middlewares/circuitbreaker.md
    - measured
  model: The breaker counts requests or attempts, depending on its position.
  tests: [labs/balance/tests/lab/real_systems.rs::breaker_inside_retries_shuts_out_the_healthy_server]
  difference: >-
    There is no recovering state. A retry avoids the servers already tried, whereas Traefik may pick the same one.

- items: [preset HAProxy 2.6.12]
  product: HAProxy 2.6.12
  behavior: During one crash, a closed-loop client saw 2 failures and open-loop clients saw 337 (coordinated omission).
  sources: [measured]
  model: Runs one client of each kind.
  tests:
    - labs/balance/tests/lab/products.rs::redispatch_masks_server_crash
    - labs/balance/tests/lab/real_systems.rs::closed_loop_client_sees_few_of_the_failures

- items: [setting failures, setting max_fails]
  product: nginx 1.22.1
  behavior: >-
    A success clears the count only once `fail_timeout` has passed since the last failure. With `max_fails=3`, three
    failures 2 s apart eject a server.
  sources:
    - https://github.com/nginx/nginx/issues/599
    - https://github.com/nginx/nginx/blob/release-1.22.1/src/http/ngx_http_upstream_round_robin.c
    - measured
  model: With `failures=scattered`, as in the nginx presets, failures add up until none has occurred for `eject_us`.
  tests: [labs/balance/tests/lab/main.rs::nginx_counts_scattered_failures]
  difference: By default, failures must be consecutive. A failure does not lower the server's weight.

- items: [setting failures]
  product: Envoy at commit 0904e76
  behavior: Outlier detection ejects a host after consecutive 5xx responses, so a success clears the count.
  sources: [https://github.com/envoyproxy/envoy/blob/0904e76b26df/docs/root/intro/arch_overview/upstream/outlier.rst]
  model: The default, `failures=consecutive`, clears the count on a success.
  tests: [labs/balance/tests/lab/main.rs::nginx_counts_scattered_failures]

- items: [variant rate-limit, lesson rate-limiting]
  product: throttled-py 3.5.0
  behavior: >-
    Its token bucket refills by whole seconds and drops the remainder, so quotas of 90 and 119 requests a minute both
    admitted 60.
  sources: [findings/throttled-py-token-bucket-discards-fractional-refill.sh]
  model: Has a token bucket.
  difference: The bucket here keeps fractions of a token.

- items: [variant rate-limit, lesson rate-limiting]
  product: cashews 7.6.0
  behavior: >-
    Rejected calls count against its sliding window. With a limit of 10 a second, a client that made 12.5 got none after
    the first 10.
  sources: [findings/cashews-sliding-limit-starves-steady-client.sh]
  model: Has a fixed window and a token bucket.
  difference: There is no sliding window, and only admitted requests count.
