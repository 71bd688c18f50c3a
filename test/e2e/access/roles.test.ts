// Load: busy
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { TestCa } from "../../api/support/tls-files.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { installPackages } from "../rig/prerequisites.ts";
import { Rig } from "../rig/rig.ts";
import { attempt, until, type Outcome } from "../rig/shell.ts";
import { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

const ROLES = ["viewer", "deployer", "admin"] as const;
const CREDENTIALS = ["socket", "certificate", "token"] as const;
const [CERTIFICATE_HOST, TOKEN_HOST] = ["tcp://127.0.0.1:2376", "tcp://127.0.0.1:2378"];

/** Whether a role may read, change its own stack, and change another one. */
const RIGHTS = {
  viewer: [true, false, false],
  deployer: [true, true, false],
  admin: [true, true, true],
};

/** Prints the three rights of each client. */
const PYTHON = `
import docker, json, os, sys
def rights(spec):
    env, tls = spec["env"], False
    if "DOCKER_CERT_PATH" in env:
        ca, cert, key = (os.path.join(env["DOCKER_CERT_PATH"], name + ".pem") for name in ("ca", "cert", "key"))
        tls = docker.tls.TLSConfig(ca_cert=ca, verify=True, client_cert=None if "SKEIN_TOKEN" in env else (cert, key))
    client = docker.DockerClient(env["DOCKER_HOST"], version="1.41", tls=tls)
    client.api.trust_env = False
    if "SKEIN_TOKEN" in env: client.api.headers["Authorization"] = "Bearer " + env["SKEIN_TOKEN"]
    def may_create(stack):
        try: return bool(client.secrets.create(name=stack + "_py", data=b"x", labels={"com.docker.stack.namespace": stack}))
        except docker.errors.APIError as error:
            if error.status_code != 403: raise
            return False
    return [len(client.nodes.list()) == 1, may_create(spec["stack"]), may_create("other-" + spec["stack"])]
print(json.dumps([rights(spec) for spec in json.load(sys.stdin)]))
`;

interface Client {
  readonly role: (typeof ROLES)[number];
  readonly stack: string;
  readonly folder: string;
  readonly env: Readonly<Record<string, string>>;
}

async function startDaemon(daemon: Daemon): Promise<AsyncDisposable> {
  await daemon.start();
  return { [Symbol.asyncDispose]: () => daemon.kill() };
}

async function clientOf(
  daemon: Daemon,
  ca: TestCa,
  role: Client["role"],
  credential: (typeof CREDENTIALS)[number],
): Promise<Client> {
  const stack = `${role}-${credential}`;
  const folder = join(daemon.host.directory, stack);
  const clientWith = (env: Client["env"]): Client => ({
    role,
    stack,
    folder,
    env: { DOCKER_CONFIG: folder, ...env },
  });
  await mkdir(folder, { recursive: true });
  const web = { image: IMAGE, command: ["sh", "-c", "echo started; exec sleep 999"], init: true };
  await writeFile(join(folder, "compose.yaml"), JSON.stringify({ services: { web } }));
  if (credential === "socket")
    return clientWith({ DOCKER_HOST: `unix://${daemon.host.directory}/${role}.sock` });
  if (credential === "certificate") {
    const { directory } = await ca.issue(stack, [
      role === "deployer" ? `skein:deployer:${stack}` : `skein:${role}`,
    ]);
    return clientWith({
      DOCKER_HOST: CERTIFICATE_HOST,
      DOCKER_TLS_VERIFY: "1",
      DOCKER_CERT_PATH: directory,
    });
  }
  const rights = role === "deployer" ? ["--stack", stack] : ["--role", role];
  const token = await daemon.must("token", "create", ...rights, "--for", "1d", stack);
  await writeFile(join(folder, "ca.pem"), await daemon.must("token", "ca"));
  const HttpHeaders = { Authorization: `Bearer ${token}` };
  await writeFile(join(folder, "config.json"), JSON.stringify({ HttpHeaders }));
  return clientWith({
    DOCKER_HOST: TOKEN_HOST,
    DOCKER_TLS_VERIFY: "1",
    DOCKER_CERT_PATH: folder,
    SKEIN_TOKEN: token,
  });
}

function runAs(
  { host, installation }: Daemon,
  { env, folder }: Client,
  line: string,
): Promise<Outcome> {
  const [program = "", ...args] = line.split(" ");
  const command = [...(program === "skein" ? installation.skein : [program]), ...args];
  return host.attempt(command, { env, cwd: folder });
}

async function checkPrograms(t: ExecutionContext, daemon: Daemon, client: Client): Promise<void> {
  const { role, stack } = client;
  const may = async (line: string): Promise<boolean> => {
    const { code, stderr } = await runAs(daemon, client, line);
    if (code !== 0) t.regex(stderr, /Access denied/, `${stack}: ${line}`);
    return code === 0;
  };
  const mayCreate = (name: string): Promise<boolean> =>
    may(`docker secret create --label com.docker.stack.namespace=${name} ${name}_cli compose.yaml`);
  const rights = [
    await may("docker service ls"),
    await mayCreate(stack),
    await mayCreate(`other-${stack}`),
  ];
  t.deepEqual(rights, RIGHTS[role], stack);
  t.is(await may("skein up -d"), role !== "viewer", stack);
}

async function checkRevocation(t: ExecutionContext, daemon: Daemon, client: Client): Promise<void> {
  const service = `${client.stack}_web`;
  t.regex(await daemon.must("service", "history", service), new RegExp(`token:${client.stack}`));
  const container = (await daemon.host.docker("ps", "-qf", `name=${service}`)).trim();
  const exec = runAs(daemon, client, `docker exec ${container} sleep 998`);
  await until("the exec runs", async () =>
    (await daemon.host.docker("exec", container, "ps")).includes("sleep 998"),
  );
  const logs = await Promise.all(
    [`service logs -f ${service}`, `logs -f ${container}`].map(async (line, index) => {
      const file = join(client.folder, `logs${index}`);
      await writeFile(file, "");
      const ended = daemon.host.attempt(["sh", "-c", `exec docker ${line} > ${file}`], {
        env: client.env,
      });
      await until("the logs stream", async () =>
        (await readFile(file, "utf8")).includes("started"),
      );
      return { ended };
    }),
  );

  await daemon.must("token", "revoke", client.env["SKEIN_TOKEN"]!);

  for (const { ended } of logs) t.regex((await ended).stderr, /unexpected EOF|reset by peer/);
  t.notRegex((await exec).stderr, /SIGKILL/);
  t.regex((await runAs(daemon, client, "docker service ls")).stderr, /was revoked/);
  t.notRegex(await daemon.must("token", "ls"), new RegExp(client.stack));
}

rigTest(
  "roles: docker, docker-py and skein up, over a socket, a certificate and a token",
  async (t) => {
    const importCheck = await attempt(["/usr/bin/python3", "-c", "import docker"]);
    if (importCheck.code !== 0) await installPackages(["python3-docker"]);
    using ca = await TestCa.create();
    const server = await ca.issue("server");
    const rig = await Rig.up({ hosts: 1 });
    t.teardown(() => rig.down());
    const host = rig.hosts[0]!;
    const sockets = ROLES.map(
      (role) =>
        `unix://${host.directory}/${role}.sock,role=${role}${role === "deployer" ? ",stack=deployer-socket" : ""}`,
    );
    const daemon = new Daemon(host, [
      ...[...sockets, CERTIFICATE_HOST, `${TOKEN_HOST},auth=token`].flatMap((each) => ["-H", each]),
      ...[
        "--tlsverify",
        "--tlscacert",
        server.ca,
        "--tlscert",
        server.certificate,
        "--tlskey",
        server.key,
      ],
    ]);
    await using _running = await startDaemon(daemon);
    await daemon.must("init", "--advertise-addr", host.address);
    await until("the node is ready", async () =>
      (await daemon.must("node", "ls")).includes("Ready"),
    );
    const clients = await Promise.all(
      ROLES.flatMap((role) => CREDENTIALS.map((each) => clientOf(daemon, ca, role, each))),
    );

    await Promise.all(clients.map((client) => checkPrograms(t, daemon, client)));
    const python = await host.attempt(["/usr/bin/python3", "-c", PYTHON], {
      input: JSON.stringify(clients),
    });
    t.is(python.code, 0, python.stderr);
    t.deepEqual(
      JSON.parse(python.stdout),
      clients.map(({ role }) => RIGHTS[role]),
    );
    const writers = clients.filter(({ role, env }) => role !== "viewer" && "SKEIN_TOKEN" in env);
    await Promise.all(writers.map((client) => checkRevocation(t, daemon, client)));
  },
);
