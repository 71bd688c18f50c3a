import { execFile } from "node:child_process";
import { promisify } from "node:util";
import test from "ava";
import { testNeeding } from "../support/requirements.ts";
import { node, service } from "../cli/cluster.ts";
import { RecordedDaemon } from "../cli/recorded-daemon.ts";
import { skein } from "../cli/run-in-process.ts";

const Labels = { "com.docker.stack.namespace": "shop" };
const routes = {
  "GET /services": { json: [service({ Labels }), service({ Name: "api", Labels })] },
  "GET /nodes": { json: [node("n1"), node("n2; date")] },
  "GET /networks": { json: [{ Name: "back" }] },
};

for (const [line, expected] of [
  ["se", "service secret"],
  ["--con", "--context"],
  ["help service r", "rollback rm"],
  ["service ls --w", "--watch"],
  ["service ls -o ", "json yaml"],
  ["service logs -f ", "web api"],
  ["service logs web ", ""],
  ["scale w", "web="],
  ["explain a", "api"],
  ["node rm ", "n1"],
  ["stack rm ", "shop"],
  ["stack deploy -c ", ""],
  ["service update --network-add ", "back"],
  ["completion ", "bash zsh fish"],
  ["secret rm ", ""],
] as const) {
  test(`completion: "${line}" offers ${expected || "nothing"}`, async (t) => {
    const { stdout } = await skein(["__complete", ...line.split(" ")], { routes });

    t.is(stdout.trim().replaceAll("\n", " "), expected);
  });
}

testNeeding("bash", "/dev/fd")(
  "completion: the bash script asks the daemon named on the command line",
  async (t) => {
    await using daemon = await new RecordedDaemon(routes).listen();
    const script = `skein() { "${process.execPath}" build/bin/skein.js "$@"; }
    ${(await skein(["completion", "bash"])).stdout}
    COMP_LINE="skein -H ${daemon.host} service ps "
    COMP_POINT=\${#COMP_LINE}
    _skein
    echo "\${COMPREPLY[@]}"`;
    const { stdout } = await promisify(execFile)("bash", ["-c", script]);

    t.is(stdout, "web api\n");
  },
);
