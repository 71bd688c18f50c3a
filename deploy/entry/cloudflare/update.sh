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
  found=$(printf %s "$reply" | jq '[.result[] | select(.type == "A" or .type == "AAAA")]')
  present=$(printf %s "$found" | jq -r '.[] | "\(.content)=\(.id)"')
  proxied=${PROXIED:-$(printf %s "$found" | jq 'any(.proxied)')}
  # A proxied record always has the TTL 1, which means automatic.
  if [ "$proxied" = true ]; then ttl=1; else ttl=$TTL; fi
  settings="{\"ttl\": $ttl, \"proxied\": $proxied}"

  for address in $SKEIN_ENTRY; do
    echo "$present" | cut -d = -f 1 | grep -qxF "$address" && continue
    case $address in *:*) type=AAAA ;; *) type=A ;; esac
    record=$(jq -n --arg type "$type" --arg name "$name" --arg content "$address" \
      --argjson ttl "$ttl" --argjson proxied "$proxied" '$ARGS.named')
    reply=$(api --data "$record" "$records") || fail "$reply"
  done

  for each in $present; do
    case " $SKEIN_ENTRY " in *" ${each%=*} "*) continue ;; esac
    reply=$(api --request DELETE "$records/${each#*=}") || fail "$reply"
  done

  # A record from before this job may have a long TTL, for which visitors would keep a dead address.
  outdated=$(printf %s "$found" | jq -r --argjson settings "$settings" \
    '.[] | select({ttl, proxied} != $settings and IN(.content; env.SKEIN_ENTRY | splits(" "))).id')
  for id in $outdated; do
    reply=$(api --request PATCH --data "$settings" "$records/$id") || fail "$reply"
  done
  echo "$name: $SKEIN_ENTRY"
done
