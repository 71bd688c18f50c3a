# Adds the missing records before it deletes any, so a name is never without an address.
# It sets NAMES, and those of SKEIN_NAMES that lead to no other server. With PLAN, it only prints their records.
set -euf
: "${SKEIN_ENTRY:?}"

# The token goes through standard input, because the host's process list shows arguments.
# A file from Windows has a carriage return, and may have a byte order mark.
api() {
  reply=$(echo "Authorization: Bearer $(tr -cd '!-~' < "$TOKEN_FILE")" |
    curl --silent --show-error --fail-with-body --max-time 10 --header @- \
      --header "Content-Type: application/json" "$@") || fail "$reply"
}

# Lists the zone, and keeps a line of JSON for each name with the records that serve it:
# its own, or without any those of the nearest wildcard. An obstacle keeps PROXIED=true from the name.
load_records() {
  listed= page=0 pages=1
  while [ "$page" -lt "$pages" ]; do
    page=$((page + 1))
    api "$records?per_page=5000&page=$page"
    listed=$listed$(printf %s "$reply" | jq -c '.result[] | {id, name, type, content, ttl, proxied}')
    pages=$(printf %s "$reply" | jq '.result_info.total_pages // 1')
  done
  serving=$(printf %s "$listed" | jq -cs '
    def listed_in($names): IN($names // "" | split(" ")[]);
    def depth: [splits("[.]") | select(. != "")] | length;
    (reduce .[] as $record ({}; .[$record.name] += [$record])) as $zone
    | $ARGS.positional | unique[] as $name
    | ($name | ltrimstr("*.") | split(".")) as $parts
    | [range(1; ($parts | length) - 1) | $zone["*." + ($parts[.:] | join("."))] | values] as $wildcards
    | {$name, own: ($zone[$name] // []), serving: ($zone[$name] // $wildcards[0] // [])}
    # The free certificate covers the zone and one level below it.
    | (if (env.ZONE // "") != "" and ($name | depth) > (env.ZONE | depth) + 1 then "uncovered"
       elif $name | listed_in(env.SKEIN_UNROUTED_NAMES) then "unrouted"
       else null end) as $exception
    | .obstacle = if env.PROXIED != "true" then null
        elif $exception then (if any(.own[]; .proxied) then null else $exception end)
        # "Always Use HTTPS" would send the challenge to a port that has no certificate yet.
        elif $name | listed_in(env.SKEIN_UNCERTIFIED_NAMES) then "uncertified"
        else null end
  ' --args $NAMES ${SKEIN_NAMES:-})
  lines=$(printf %s "$serving" | jq -r '
    .name as $name | (.own == []) as $isInherited
    | (.serving[] | select(IN(.type; "A", "AAAA", "CNAME")) | "\($name) \(if $isInherited then "wildcard" else .type end) \(.content)"),
      (select(env.PLAN and env.PLAN != "")
        | (select(any(.serving[]; .proxied)) | "\($name) proxied true"), (.obstacle | values | "\($name) unproxied \(.)"))')
}

# Prints lines of NAME TYPE VALUE. A value that comes from a wildcard has the type "wildcard".
read_records() {
  echo "$lines" | awk -v name="$1" '$1 == name'
}

# Prints the batches that set these names. Deletions get their own, because a batch executes them
# first, and its changes spread one by one. The free plan allows 200 changes in each.
batches() {
  printf %s "$serving" | jq -cs --argjson ttl "$TTL" --argjson proxied "${PROXIED:-null}" --arg entry "$SKEIN_ENTRY" '
    ($entry | split(" ")) as $addresses
    | [ .[] | select(IN(.name; $ARGS.positional[]))
      | .name as $name
      | [.own[] | select(IN(.type; "A", "AAAA"))] as $present
      | (if $proxied == null then any(.serving[]; .proxied) else $proxied and .obstacle == null end) as $proxied
      # A proxied record always has the TTL 1, which means automatic.
      | {ttl: (if $proxied then 1 else $ttl end), $proxied} as $settings
      | (($addresses - [$present[].content])[]
          | {posts: ({type: (if contains(":") then "AAAA" else "A" end), $name, content: .} + $settings)}),
        ($present[]
          | if IN(.content; $addresses[]) | not then {deletes: {id}}
            # A record from before this job may have a long TTL, for which visitors would keep a dead address.
            elif {ttl, proxied} != $settings then {patches: ({id} + $settings)}
            else empty end) ]
    | map(select(.deletes | not)), map(select(.deletes))
    | range(0; length; 200) as $first
    | reduce (.[$first:$first + 200][] | to_entries[]) as $change ({}; .[$change.key] += [$change.value])
  ' --args "$@"
}

send_batches() {
  planned=$(batches "$@")
  for batch in $planned; do api --data "$batch" "$records/batch"; done
}

# One refused change fails its whole batch. The names are then sent one by one.
write_records() {
  send_batches "$@" &
  if wait $!; then return; fi
  [ $# -gt 1 ] || exit 1
  load_records
  each send_batches "$@"
}

check_settings() {
  case ${PROXIED:-} in "" | true | false) ;; *) fail "PROXIED must be true, false or empty" ;; esac
  [ "$TTL" = 1 ] || [ "$TTL" -ge 60 ] || echo "TTL=$TTL: Cloudflare needs 60 or more, except in Enterprise zones" >&2
  # The API creates a record under a short name, but finds it only under the full one.
  for name in $NAMES; do
    case $name in *.*) ;; *) fail "NAMES must have full names, such as www.example.org, and not $name" ;; esac
  done
  if [ -z "${ZONE_ID:-}" ]; then
    api --get --data-urlencode "name=${ZONE:?set ZONE or ZONE_ID}" "$API/zones"
    ZONE_ID=$(printf %s "$reply" | jq -r '.result | if length == 1 then .[0].id else "" end')
    [ -n "$ZONE_ID" ] || fail "The token must have exactly one zone $ZONE: check its zones, or give the zone's ID"
  fi
  records=$API/zones/$ZONE_ID/dns_records
}

fail() {
  echo "$1" >&2
  exit 1
}

# Calls a function for each name, because one name's failure must not keep a dead host in the others.
# In the background, set -e still applies.
each() {
  step=$1 status=0
  shift
  for name; do
    "$step" "$name" &
    wait $! || status=1
  done
  return $status
}

contains() {
  for word in $1; do [ "$word" != "$2" ] || return 0; done
  return 1
}

has_public() {
  for word in $1; do
    case $word in
      0.* | 10.* | 127.* | 169.254.* | 192.168.* | 192.0.2.* | 198.1[89].* | ::1 | f[cde]??:*) ;;
      172.1[6-9].* | 172.2?.* | 172.3[01].*) ;;
      100.6[4-9].* | 100.[7-9]?.* | 100.1[01]?.* | 100.12[0-7].*) ;;
      *) return 0 ;;
    esac
  done
  return 1
}

# Prints the values of a name's records.
values() {
  echo "$1" | cut -d " " -f 3 | sort | xargs
}

# True if the name $1, whose records have the values $2, belongs to this cluster.
is_ours() {
  if [ -z "$2" ] || contains "$NAMES" "$1"; then return 0; fi
  for value in $2; do
    if contains "$SKEIN_ENTRY ${SKEIN_FORMER_ENTRY:-}" "$value"; then return 0; fi
  done
  return 1
}

# Exits with 3 for a name of another server, and with 4 for an alias.
check_name() {
  before=$(read_records "$1")
  if [ -n "${PLAN:-}" ]; then echo "$before" && exit; fi
  old=$(values "$before")
  if ! is_ours "$1" "$old"; then
    echo "$1 is left alone, because it leads to $old"
    case $before in *" CNAME "*) exit 4 ;; *) exit 3 ;; esac
  fi
  case $before in *" CNAME "*) fail "$1 has a CNAME record: delete that, or remove the name from NAMES" ;; esac
  if [ "${ALLOW_PRIVATE:-}" != true ] && has_public "$old" && ! has_public "$SKEIN_ENTRY"; then
    fail "$1 keeps $old, because the entry list has only private addresses: set each node's label skein.entry, or ALLOW_PRIVATE=true"
  fi
}

read_back() {
  after=$(read_records "$1")
  [ "$(values "$after")" = "$(printf '%s\n' $SKEIN_ENTRY | sort | xargs)" ] ||
    fail "$1 reads back as \"$(values "$after")\" instead of $SKEIN_ENTRY: check that it is a full name in this zone"
  echo "$1: $SKEIN_ENTRY"
}

NAMES=$(printf '%s\n' ${NAMES:-} | tr A-Z a-z | sed 's/\.$//')
[ -n "$NAMES${SKEIN_NAMES+set}" ] || fail "NAMES must have full names, separated by spaces"
case $TTL in "" | *[!0-9]*) fail "TTL must be a number of seconds" ;; esac
case ${ALLOW_PRIVATE:-} in "" | true | false) ;; *) fail "ALLOW_PRIVATE must be true or false" ;; esac
check_settings
load_records

chosen= left= failed=
for name in $NAMES ${SKEIN_NAMES:-}; do
  check_name "$name" &
  wait $! && chosen="$chosen $name" || case $? in 3) left=true ;; 4) ;; *) failed=true ;; esac
done
if [ -n "$chosen" ] && [ -z "${PLAN:-}" ]; then
  write_records $chosen &
  wait $! || failed=true
  load_records
  each read_back $chosen
fi
[ -z "$failed" ] || exit 1
[ -n "$chosen" ] || [ -z "$left" ] || fail "No name leads to this cluster: run skein entry add NAME"
