export interface ComposeService {
  [field: string]: unknown;
  deploy?: Record<string, unknown>;
}

export interface Services {
  [name: string]: ComposeService;
  web: ComposeService;
  cache: ComposeService;
  db: ComposeService;
}

export const PORT = 8080;
export const SITE = "shop.internal";
/** Needs the cache, and one synced write of the database. It fills several packets. "/" needs neither. */
export const PAGE = "/cgi-bin/page";

const COMMIT = "seq 1200 >>/data/rows && sync /data/rows";
const SLEEP = "sleep 3600 & wait $!";
const HEALTH_CHECK = { test: ["CMD", "wget", "-qO-", "http://127.0.0.1/"], interval: "4s" };

/** Returns a Compose command that runs `script` once, and then repeats `loop`. */
export function commandOf(script: string, loop = SLEEP): readonly string[] {
  const whole = `trap exit TERM\n${script}\nwhile :; do ${loop}; done`;
  return ["sh", "-c", whole.replaceAll("$", () => "$$")];
}

function serverScript(page: string): string {
  return `mkdir -p /www/cgi-bin; hostname >/www/index.html; cat >/www${PAGE} <<'END'
#!/bin/sh
body=$(${page}) || exec printf 'HTTP/1.0 500 Error\\r\\n\\r\\n'
printf 'Content-Type: text/plain\\r\\n\\r\\n%s' "$body"
END
chmod +x /www${PAGE}; httpd -p 80 -h /www`;
}

/** Like Postgres, the database limits its clients, and exits if it cannot write. */
export function shopServices(hasRoute: boolean, standby: string | undefined): Services {
  const query = `[ $(pidof page | wc -w) -lt 30 ] && ${COMMIT} && seq 1200`;
  return {
    web: {
      command: commandOf(serverScript(`timeout 4 wget -qO- http://cache/ http://db${PAGE}`)),
      ports: [`${PORT}:80`],
      healthcheck: HEALTH_CHECK,
      deploy: { replicas: 2 },
      ...(hasRoute && { "x-skein": { route: `${SITE}:80` } }),
    },
    cache: { command: commandOf(serverScript("true")), expose: [80] },
    db: {
      command: commandOf(
        `${COMMIT} || exit 1; ${serverScript(query)}`,
        `${COMMIT} || exit 1; sleep 2 & wait $!`,
      ),
      healthcheck: HEALTH_CHECK,
      volumes: ["data:/data"],
      ...(standby !== undefined && { "x-skein": { standby } }),
    },
  };
}
