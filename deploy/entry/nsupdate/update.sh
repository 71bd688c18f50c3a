# The server applies a name's whole update or none of it, so a name is never without an address.
# It sets NAMES, and those of SKEIN_NAMES that lead to no other server. With PLAN, it only prints their records.
set -euf
: "${SKEIN_ENTRY:?}"
key=${KEY_FILE:-/run/secrets/key}

# The key also selects the view that the updates change. SERVER may end with a space and a port.
query() {
  set -- "$1" "$2" $SERVER
  reply=$(dig -k "$key" -p "${4:-53}" "@$3" -q "$1" -t "$2" +tcp +norecurse +time=10 +tries=1 +noall +comments +answer) ||
    fail "Cannot ask $SERVER for $1: check the server and the key's file. $reply"
  case $reply in
    *"status: NOERROR"* | *"status: NXDOMAIN"*) echo "$reply" ;;
    *) fail "$SERVER refuses to answer for $1 ($(echo "$reply" | grep -o 'status: [A-Z]*')): check the zone and the key" ;;
  esac
}

# Prints lines of NAME TYPE VALUE.
read_records() {
  replies=$(query "$1" A && query "$1" AAAA) || exit 1
  echo "$replies" | awk -v name="$1" 'tolower($1) == name "." && $4 ~ /^(A|AAAA|CNAME)$/ { print name, $4, $5 }' | sort -u
}

write_name() {
  {
    printf '%s\n' "server $SERVER" "zone $ZONE" "update delete $1 A" "update delete $1 AAAA"
    for address in $SKEIN_ENTRY; do
      case $address in *:*) type=AAAA ;; *) type=A ;; esac
      echo "update add $1 $TTL $type $address"
    done
    echo send
  } | nsupdate -v -t 10 -k "$key" || fail "Cannot update $1: check that the key may change it in the zone $ZONE"
}

write_records() {
  each write_name "$@"
}

# The server is asked for each name.
load_records() { :; }

check_settings() {
  query "$ZONE" SOA > /dev/null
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
