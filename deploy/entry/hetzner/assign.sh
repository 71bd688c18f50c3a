# The first address changes only when its node leaves the list, so the floating IP moves no more often.
# With PLAN, it only prints the assignment that it would replace.
set -euf
: "${SKEIN_ENTRY:?}"
first=${SKEIN_ENTRY%% *}
floating=$API/floating_ips/$FLOATING_IP_ID

# The token goes through standard input, because the host's process list shows arguments.
# A file from Windows has a carriage return, and may have a byte order mark.
api() {
  echo "Authorization: Bearer $(tr -cd '!-~' < "$TOKEN_FILE")" |
    curl --silent --show-error --fail-with-body --max-time 10 --header @- \
      --header "Content-Type: application/json" "$@"
}

fail() {
  echo "$1" >&2
  exit 1
}

field() {
  printf %s "$reply" | jq -r --arg first "$first" "$1"
}

case $FLOATING_IP_ID in "" | *[!0-9]*) fail "FLOATING_IP_ID must be the number that hcloud floating-ip list shows" ;; esac

page=1 server=
while [ -z "$server" ]; do
  [ "$page" != null ] || fail "No server has the IPv4 address $first: see skein entry"
  reply=$(api "$API/servers?per_page=50&page=$page") || fail "$reply"
  server=$(field '[.servers[] | select(any(.public_net.ipv4.ip, .private_net[].ip; . == $first)).id][0] // ""')
  page=$(field .meta.pagination.next_page)
done

reply=$(api "$floating") || fail "$reply"
if [ -n "${PLAN:-}" ]; then
  field ".floating_ip | select(.server != null and .server != $server) | [.ip, \"server\", .server] | join(\" \")"
  exit
fi
if [ "$(field .floating_ip.server)" != "$server" ]; then
  # While another action locks the address, this fails, and Skein runs the job again.
  reply=$(api --data "{\"server\": $server}" "$floating/actions/assign") || fail "$reply"
  while [ "$(field .action.status)" = running ]; do
    sleep 1
    reply=$(api "$API/actions/$(field .action.id)") || fail "$reply"
  done
  [ "$(field .action.status)" = success ] || fail "$reply"
  reply=$(api "$floating") || fail "$reply"
  [ "$(field .floating_ip.server)" = "$server" ] || fail "The floating IP has not moved to server $server: $reply"
fi
echo "The floating IP is on server $server, which has $first"
