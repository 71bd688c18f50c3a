import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { testNeeding } from "../../../../support/requirements.ts";
import { SwarmFixture } from "../swarm-fixture.ts";

testNeeding("git")("up: warns only if a commit replaces its own descendant", async (t) => {
  await using swarm = await SwarmFixture.open();
  const folder = mkdtempSync(join(tmpdir(), "skein-commits-"));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const env = { PATH: process.env["PATH"] ?? "" };
  const git = (line: string): void => {
    const author = ["-c", "user.name=t", "-c", "user.email=t@example.invalid"];
    execFileSync("git", [...author, ...line.split(" ")], { cwd: folder, env, stdio: "ignore" });
  };
  const up = async (V: string, ...flags: string[]): Promise<string> => {
    const services = { web: { image: "localhost:1/web", scale: 0, environment: { V } } };
    const files = { [join(folder, "compose.yaml")]: JSON.stringify({ services }) };
    return (await swarm.run(["up", "-p", "zz", ...flags], { files, folder, env })).stderr;
  };
  git("init");
  for (const name of ["one", "two"]) {
    git(`commit --allow-empty -m ${name}`);
    t.notRegex(await up(name), /behind/);
  }
  t.notRegex(await up("two"), /behind/);

  git("checkout HEAD~");
  t.regex(
    await up("one", "--plan"),
    /WARNING: this checkout is 1 commit behind \w{12}, which release 2/,
  );
  git("commit --allow-empty -m sibling");
  t.notRegex(await up("sibling"), /behind/);
  git("checkout HEAD~");
  t.regex(await up("one"), /1 commit behind/);
});
