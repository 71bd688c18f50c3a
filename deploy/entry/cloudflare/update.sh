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

list() {
  api --get --data-urlencode "name=$1" --data per_page=500 "$records"
}

# Lists the records that serve a name: its own, or without any those of the nearest wildcard.
list_serving() {
  list "$1"
  wildcard= parent=${1#\*.}
  while [ "$(printf %s "$reply" | jq '.result | length')" = 0 ]; do
    case $parent in *.*.*) parent=${parent#*.} ;; *) break ;; esac
    wildcard=true
    list "*.$parent"
  done
}

# Prints lines of NAME TYPE VALUE. A value that comes from a wildcard has the type "wildcard".
read_records() {
  list_serving "$1"
  printf %s "$reply" | jq -r --arg name "$1" --argjson wildcard "${wildcard:-false}" \
    '.result[] | select(IN(.type; "A", "AAAA", "CNAME")) | "\($name) \(if $wildcard then "wildcard" else .type end) \(.content)"'
}

write_records() {
  list_serving "$1"
  proxied=${PROXIED:-$(printf %s "$reply" | jq '.result | any(.proxied)')}
  found=$(printf %s "$reply" | jq '[.result[] | select(.type == "A" or .type == "AAAA")]')
  # The wildcard still serves other names.
  [ -z "$wildcard" ] || found=[]
  present=$(printf %s "$found" | jq -r '.[] | "\(.content)=\(.id)"')
  # A proxied record always has the TTL 1, which means automatic.
  if [ "$proxied" = true ]; then ttl=1; else ttl=$TTL; fi
  settings="{\"ttl\": $ttl, \"proxied\": $proxied}"

  for address in $SKEIN_ENTRY; do
    echo "$present" | cut -d = -f 1 | grep -qxF "$address" && continue
    case $address in *:*) type=AAAA ;; *) type=A ;; esac
    record=$(jq -n --arg type "$type" --arg name "$1" --arg content "$address" \
      --argjson ttl "$ttl" --argjson proxied "$proxied" '$ARGS.named')
    api --data "$record" "$records"
  done

  for each in $present; do
    contains "$SKEIN_ENTRY" "${each%=*}" || api --request DELETE "$records/${each#*=}"
  done

  # A record from before this job may have a long TTL, for which visitors would keep a dead address.
  outdated=$(printf %s "$found" | jq -r --argjson settings "$settings" \
    '.[] | select({ttl, proxied} != $settings and IN(.content; env.SKEIN_ENTRY | splits(" "))).id')
  for id in $outdated; do
    api --request PATCH --data "$settings" "$records/$id"
  done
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
apply() {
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
  write_records "$1"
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

# One name's failure must not keep a dead host in the others. In the background, set -e still applies.
applied= left= failed=
for name in $NAMES ${SKEIN_NAMES:-}; do
  apply "$name" &
  wait $! && applied=true || case $? in 3) left=true ;; 4) ;; *) failed=true ;; esac
done
[ -z "$failed" ] || exit 1
[ -n "$applied" ] || [ -z "$left" ] || fail "No name leads to this cluster: run skein entry add NAME"
