import test from "ava";
import { decodeText } from "../../../../src/cli/format/decode-text.ts";
import { skein } from "../../../cli/run-in-process.ts";
import { SwarmFixture } from "./swarm-fixture.ts";

interface Case {
  /** Text that follows the image of the service "web", on line 4. */
  readonly web?: string;
  /** The same for a second Compose file. */
  readonly later?: string;
  readonly dotEnv?: string;
  readonly envFile?: string;
  /** Fragment of the JSON of the created objects. Absent if the stack is rejected. */
  readonly creates?: string;
  readonly stderr?: RegExp;
}

const env = (value: string): string => `"Env":${JSON.stringify([`A=${value}`])}`;
const ports = (...pairs: readonly (readonly [number | undefined, number])[]): string =>
  JSON.stringify(
    pairs.map(([PublishedPort, TargetPort]) => ({
      Protocol: "tcp",
      TargetPort,
      PublishedPort,
      PublishMode: "ingress",
    })),
  );
const subnet = (cidr: string): string =>
  `user: a\nnetworks: {default: {ipam: {config: [{subnet: ${cidr}}]}}}`;

const CASES: Readonly<Record<string, Readonly<Record<string, Case>>>> = {
  ".env": {
    "expands earlier variables": {
      dotEnv: 'D=com\nH=shop.${D}\nA="$H/"',
      creates: env("shop.com/"),
    },
    "expands the environment first": { dotEnv: "SET=file\nA=$SET", creates: env("outside") },
    "keeps single-quoted text": { dotEnv: "A='$SET'", creates: env("$SET") },
    "keeps escaped and lone dollars": {
      dotEnv: 'A="\\$SET $$SET 5$"',
      creates: env("$SET $SET 5$"),
    },
    "keeps a password hash": { dotEnv: "A=me:$apr1$ab$cd", creates: env("me:$apr1$ab$cd") },
    "keeps unknown escapes": { dotEnv: 'A="C:\\data"', creates: env("C:\\data") },
    "keeps a leading #": { dotEnv: "A=#fff # white", creates: env("#fff") },
    "reads multi-line values": { dotEnv: 'A="one\ntwo"', creates: env("one\ntwo") },
    "reads NAME: value": { dotEnv: "A: b", creates: env("b") },
    "reads no-break spaces": { dotEnv: "A\u00A0=\u00A0b\u00A0# c", creates: env("b") },
    "warns without quoting a password": {
      dotEnv: 'B="\n"\nA=pa$word',
      creates: env("pa"),
      stderr: /line 3: the variable after "\$" is not set/,
    },
    "warns about other lines": {
      dotEnv: "set -a\nA=1",
      creates: env("1"),
      stderr: /line 1: is ignored/,
    },
    "reads an escaped single quote": { dotEnv: "A='it\\'s'", creates: env("it's") },
    "keeps a backslash before the closing quote": {
      dotEnv: "A='C:\\'\nB='b'",
      creates: env("C:\\"),
    },
    "rejects an invalid name": { dotEnv: "set A=1", stderr: /line 1: invalid variable name/ },
    "rejects text after a quote": { dotEnv: 'A="b"c', stderr: /line 1: text follows/ },
    "rejects typographic quotes": { dotEnv: "A=“b”", stderr: /typographic/ },
    "rejects exponential growth": {
      dotEnv: `A=a\n${"A=$A$A\n".repeat(40)}`,
      stderr: /exceeds 2 MiB/,
    },
  },
  env_file: {
    "rejects export": { envFile: "export A=b", stderr: /web.env: line 1 must be/ },
    "rejects spaces": { envFile: "A = b", stderr: /web.env: line 1 must be/ },
    "rejects NAME:value": { envFile: "A:b", stderr: /web.env: line 1 must be/ },
    "rejects NAME:URL": { envFile: "A:http://b?c=d", stderr: /web.env: line 1 must be/ },
    "rejects multi-line values": { envFile: 'A="b\nc"', stderr: /web.env: line 2 must be/ },
    "accepts a colon in a name": { envFile: "A:B=c", creates: '["A:B=c"]' },
    "warns about quotes": { envFile: 'A="b"', creates: env('"b"'), stderr: /quotes in web.env/ },
  },
  "x- names": {
    "deploys a service": { web: "\n  x-ray: {image: b}", creates: '"zz_x-ray"' },
    "skips a template": {
      web: "\n  x-base: {user: b}",
      creates: "zz_web",
      stderr: /x-base: is skipped/,
    },
    "keeps a driver option": {
      web: "\nnetworks: {default: {driver_opts: {x-zone: eu}}}",
      creates: '"x-zone":"eu"',
    },
  },
  merging: {
    "joins hosts in both forms": {
      web: "extra_hosts: ['a:10.0.0.1']",
      later: "extra_hosts: {b: 10.0.0.2}",
      creates: '["10.0.0.1 a","10.0.0.2 b"]',
    },
    "rejects a list of maps": {
      web: "labels: [a=1]",
      later: "labels: [b: c]",
      stderr: /^later.yaml:4:\d+: .*labels.0: must be a string/,
    },
    "drops another driver's options": {
      web: "logging: {driver: local, options: {a: b}}",
      later: "logging: {driver: syslog, options: {c: d}}",
      creates: '"syslog","Options":{"c":"d"}',
    },
    "keeps the same driver's options": {
      web: "logging: {driver: local, options: {a: b}}",
      later: "logging: {options: {c: d}}",
      creates: '{"a":"b","c":"d"}',
    },
    "ignores a port's address": {
      web: "ports: ['0.0.0.0:80:80']",
      later: "ports: ['80:80']",
      creates: ports([80, 80]),
    },
    "replaces a port in a range": {
      web: "ports: ['80-81:80-81']",
      later: "ports: ['81:90']",
      creates: ports([80, 80], [81, 90]),
    },
    "replaces subnets": {
      web: subnet("10.8.0.0/24"),
      later: subnet("10.9.0.0/24"),
      creates: '"Config":[{"Subnet":"10.9.0.0/24"',
    },
    "replaces a tmpfs": {
      web: "tmpfs: /run",
      later: "tmpfs: /run:size=1k",
      creates: '"SizeBytes":1024',
    },
    "applies !reset in the first file": {
      web: "environment: {A: b, B: !reset null}",
      creates: env("b"),
    },
  },
  "Docker's syntax": {
    "accepts a final ---": { web: "\n---", creates: "zz_web" },
    "accepts a bcrypt default": {
      web: "environment: ['A=${P:-$2y$05$abc}']",
      creates: env("$2y$05$abc"),
    },
    "accepts an htpasswd default": {
      web: "environment: ['A=${P:-a:$apr1$b$c}']",
      creates: env("a:$apr1$b$c"),
    },
    "accepts protocol: UDP": { web: "ports: [{target: 53, protocol: UDP}]", creates: '"udp"' },
    "accepts published: 0": {
      web: "ports: [{target: 80, published: 0}]",
      creates: ports([undefined, 80]),
    },
    "warns about keys beside external": {
      web: "\nnetworks: {n: {driver: overlay, external: true}}",
      creates: "zz_web",
      stderr: /n.driver: .* ignored/,
    },
    "warns about a volume option": {
      web: "volumes: ['/a:/b:rw,U']",
      creates: '"/b"',
      stderr: /"U" is unknown and ignored/,
    },
    "warns about a space in a name": {
      web: "environment: [A = 1]",
      creates: "A = 1",
      stderr: /contains whitespace/,
    },
    "warns about a decimal mode": {
      web: "volumes: [{type: tmpfs, target: /a, tmpfs: {mode: 1777}}]",
      creates: "1777",
      stderr: /write 01777/,
    },
    "reads other spellings": {
      web: "tty: Yes\n    init: OFF\n    oom_score_adj: '+5'",
      creates: '"Init":false,"TTY":true',
    },
  },
  "errors name the fix for": {
    "a duplicate key": { web: "image: b", stderr: /:4:5: "image" is already defined at line 3/ },
    extends: { web: "\n  b: {extends: web}", stderr: /^.*extends: is not supported.*\n$/ },
    "a misspelled ro": { web: "volumes: ['/a:/b:readonly']", stderr: /write ro/ },
    "a colon in text": { web: "command: echo a: b", stderr: /:4:.*put the text in quotes/ },
    "a reserved character": { web: "user: @me", stderr: /:4:.*put the text in quotes/ },
    "a leading !": { web: "user: !me", stderr: /:4:.*put the text in quotes/ },
    "a template": { web: "hostname: {{.Node.ID}}", stderr: /:4:.*put the text in quotes/ },
    "a backslash": { web: 'user: "a\\d"', stderr: /use single quotes/ },
    "a code fence": { web: "\n```", stderr: /Markdown code fence/ },
    "a tab": { web: "\n\tuser: a", stderr: /indent with spaces/ },
    "a no-break space after a colon": {
      web: "labels:\n      a:\u00A0b",
      stderr: /:5:7: .*no-break space/,
    },
    "a no-break space in a key": { web: "labels: {\u00A0a: b}", stderr: /no-break space/ },
    "typographic quotes": { web: "user: “a”", stderr: /typographic quotes/ },
    "a decimal comma": {
      web: "deploy: {resources: {limits: {cpus: '0,5'}}}",
      stderr: /such as "0.5"/,
    },
    "a thousands separator": { web: "deploy: {replicas: 1.000}", stderr: /must be a whole number/ },
  },
};

const compose = (web: string): string => `services:\n  web:\n    image: nginx\n    ${web}\n`;

for (const [kind, cases] of Object.entries(CASES)) {
  for (const [title, each] of Object.entries(cases)) {
    test(`stack deploy: ${kind}: ${title}`, async (t) => {
      const { later = "", dotEnv = "", envFile = "", creates, stderr = /^$/ } = each;
      const web = each.web ?? (envFile ? "env_file: web.env" : "environment: ['A=${A}']");
      const files = { "later.yaml": compose(later), "/.env": dotEnv, "/web.env": envFile };
      await using swarm = await SwarmFixture.open();
      const flags = later ? ["-c", "later.yaml"] : [];
      const outcome = await swarm.deploy(
        compose(web),
        { files, env: { SET: "outside" } },
        ...flags,
      );
      const objects = JSON.stringify(await swarm.objects());

      t.regex(outcome.stderr, stderr);
      t.is(outcome.code, creates === undefined ? 1 : 0);
      t.true(creates === undefined ? !objects.includes("zz_") : objects.includes(creates), objects);
    });
  }
}

const TEXTS = {
  "compose.yaml": compose(
    "env_file: web.env\n    environment:\n      A: é${A}\n      B: |\n        b",
  ),
  "/.env": 'Z=é\nA="$Z\nz"\n',
  "/web.env": "C=é\nD=d\n",
};
const utf16 = (text: string): Buffer => Buffer.from(text, "utf16le");
const ENCODERS: Readonly<Record<string, (text: string) => Buffer>> = {
  "a byte order mark": (text) => Buffer.from(`\uFEFF${text}`),
  "a second byte order mark": (text) => Buffer.from(`# a\n\uFEFF${text}`),
  "UTF-16LE and CRLF": (text) => utf16(`\uFEFF${text.replaceAll("\n", "\r\n")}`),
  "UTF-16BE": (text) => utf16(`\uFEFF${text}`).swap16(),
  "CR CR LF": (text) => Buffer.from(text.replaceAll("\n", "\r\r\n")),
  "mixed line endings": (text) => Buffer.from(text.replace("\n", "\r")),
  "a final Ctrl-Z": (text) => Buffer.from(`${text}\x1A`),
};

for (const [title, encode] of Object.entries(ENCODERS)) {
  test(`stack deploy: reads a stack file, .env and env_file with ${title}`, async (t) => {
    const files = Object.fromEntries(
      Object.entries(TEXTS).map(([name, text]) => [name, decodeText(encode(text), name)]),
    );
    await using swarm = await SwarmFixture.open();

    t.is((await swarm.deploy("", { files })).stderr, "");
    t.deepEqual((await swarm.spec()).TaskTemplate.ContainerSpec?.Env, [
      "A=éé\nz",
      "B=b\n",
      "C=é",
      "D=d",
    ]);
  });
}

test("decodeText: rejects stack files in a code page, or with UTF-16 appended", (t) => {
  for (const text of Object.values(TEXTS)) {
    for (const bytes of [
      Buffer.from(text, "latin1"),
      Buffer.concat([Buffer.from(text), utf16("E=e")]),
    ]) {
      t.throws(() => decodeText(bytes, "f"), {
        message: /^f:(?: line \d|\d:2:) .*save the file as UTF-8/,
      });
    }
  }
});

const PRINTED = `
services:
  web:
    image: nginx
    profiles: [front]
    command: [sh, -c, "echo $$HOME"]
    environment: {A: 1.10, B: 007, C: True, D: 12345678901234567890, E: .inf, F: "\${PRICE}"}
    env_file: web.env
    restart: False
    tty: yes
    volumes: ["./a:/a:ro", {type: bind, source: b, target: /b}]
    secrets: [{source: key, mode: 0440}]
    deploy: {replicas: "\${N}"}
  debug: {image: nginx, profiles: [debug]}
secrets: {key: {file: key}}
`;

for (const format of ["yaml", "json"]) {
  test(`stack config: deploying the ${format} output changes nothing`, async (t) => {
    const files = {
      "app/c.yaml": PRINTED,
      "/app/.env": "N=3\nPRICE='$a'",
      "/app/key": "k",
      "/app/web.env": "G=g",
    };
    const flags = ["-c", "app/c.yaml", "--profile", "front"];
    await using swarm = await SwarmFixture.open();
    await swarm.run(["stack", "deploy", "-d", "--resolve-image", "never", ...flags, "zz"], {
      files,
    });
    const { stdout } = await skein(["stack", "config", ...flags, "--format", format], { files });

    t.regex(stdout, /tty"?: true[^]*mode"?: 288\n[^]*replicas"?: 3\n/);
    t.like(await swarm.deploy(stdout, { files }), {
      stdout: "Service zz_web is up to date\n",
      stderr: "",
    });
  });
}
