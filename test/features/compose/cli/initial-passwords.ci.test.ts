import test from "ava";
import { SwarmFixture } from "./swarm-fixture.ts";

function filesWith(password: string): Record<string, string> {
  const service = (environment: object, volume: string): object => ({
    image: "localhost:1/own",
    scale: 0,
    environment,
    volumes: [volume],
    secrets: ["password"],
  });
  const postgres = { POSTGRES_PASSWORD: password };
  const services = {
    db: service(postgres, "db:/var/lib/postgresql"),
    custom: service({ ...postgres, PGDATA: "/pg/18" }, "custom:/pg"),
    maria: service({ MARIADB_PASSWORD_FILE: "/run/secrets/password" }, "maria:/var/lib/mysql"),
    same: service({ POSTGRES_PASSWORD: "same" }, "same:/var/lib/postgresql"),
    web: service(postgres, "uploads:/uploads"),
    reader: service(postgres, "db:/var/lib/postgresql:ro"),
    scratch: { ...service(postgres, ""), volumes: [], tmpfs: ["/var/lib/postgresql"] },
  };
  const volumes = { db: {}, custom: {}, maria: {}, same: {}, uploads: {} };
  const secrets = { password: { file: "password.txt" } };
  return {
    "/zz/compose.yaml": JSON.stringify({ services, volumes, secrets }),
    "/zz/password.txt": password,
  };
}

test("up: warns once of each database with data whose initial password changes, also in a plan", async (t) => {
  await using swarm = await SwarmFixture.open();
  const warned = async (password: string, ...flags: string[]): Promise<readonly string[]> => {
    const options = { files: filesWith(password), folder: "/zz" };
    const { code, stdout, stderr } = await swarm.run(["up", ...flags], options);
    t.is(code, flags.includes("--plan") ? 2 : 0, stderr);
    t.notRegex(stdout + stderr, /hunter/);
    return (stderr.match(/\w+(?= gets a new password in .*ALTER USER)/g) ?? []).toSorted();
  };
  const databases = ["zz_custom", "zz_db", "zz_maria"];

  t.deepEqual(await warned("hunter1"), []);
  t.deepEqual(await warned("hunter2", "--plan"), databases);
  t.deepEqual(await warned("hunter2"), databases);
  t.deepEqual(await warned("hunter2"), []);
});

test("up: a terminal asks before a database gets a new initial password", async (t) => {
  await using swarm = await SwarmFixture.open();
  const up = (password: string, input: string): ReturnType<SwarmFixture["run"]> =>
    swarm.run(["up"], { files: filesWith(password), folder: "/zz", columns: 500, input });
  await up("hunter1", "y");
  const before = await swarm.objects();

  const declined = await up("hunter2", "n");

  t.is(declined.code, 1);
  t.regex(declined.stderr, /clients of custom, db, maria.*\nHave you changed the password/);
  t.deepEqual(await swarm.objects(), before);
  t.is((await up("hunter2", "y")).code, 0);
  t.is((await up("hunter2", "n")).code, 0);
});
