import { IMAGE } from "../rig/engine-image.ts";

/** The end of a `docker service create` for a web server on port 80. It finishes requests for 1 s after SIGTERM. */
export const WEB_SERVER = `--no-resolve-image ${IMAGE} sh -c \\
  'hostname > /tmp/index.html; httpd -h /tmp; trap "sleep 1; exit" TERM; sleep 86400 & wait'`;

/** The end of a `docker service create` for a client of `web`. It logs "ok" or an error for each request. */
export function webClient(pauseSeconds: number, logFile: string): string {
  return `--no-resolve-image --stop-signal KILL ${IMAGE} sh -c \\
    'while sleep ${pauseSeconds}; do e=$(timeout 5 wget -q -O /dev/null http://web 2>&1) && echo ok || echo $(date +%T) $e; done >> ${logFile}'`;
}
