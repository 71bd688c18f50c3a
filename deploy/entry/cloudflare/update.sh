# Adds the missing records before it deletes any, so a name is never without an address.
set -euf
: "${SKEIN_ENTRY:?}"
records=$API/zones/$ZONE_ID/dns_records

# The token goes through standard input, because the host's process list shows arguments.
api() {
  echo "Authorization: Bearer $(cat "$TOKEN_FILE")" |
    curl --silent --show-error --fail-with-body --max-time 10 --header @- \
      --header "Content-Type: application/json" "$@"
}

fail() {
  echo "$1" >&2
  exit 1
}

for name in $NAMES; do
  reply=$(api --get --data-urlencode "name=$name" --data per_page=500 "$records") || fail "$reply"
  present=$(printf %s "$reply" | jq -r '.result[] | select(.type == "A" or .type == "AAAA") | "\(.content)=\(.id)"')

  for address in $SKEIN_ENTRY; do
    echo "$present" | cut -d = -f 1 | grep -qxF "$address" && continue
    case $address in *:*) type=AAAA ;; *) type=A ;; esac
    record=$(jq -n --arg type "$type" --arg name "$name" --arg content "$address" \
      --argjson ttl "$TTL" --argjson proxied "$PROXIED" '$ARGS.named')
    reply=$(api --data "$record" "$records") || fail "$reply"
  done

  for each in $present; do
    case " $SKEIN_ENTRY " in *" ${each%=*} "*) continue ;; esac
    reply=$(api --request DELETE "$records/${each#*=}") || fail "$reply"
  done
  echo "$name: $SKEIN_ENTRY"
done
