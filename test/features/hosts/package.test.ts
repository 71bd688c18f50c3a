import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { arMember } from "../../../src/features/hosts/cli/package/archives.ts";
import { PackageCache } from "../../../src/features/hosts/cli/package/cache.ts";
import { debianPackage } from "../../../src/features/hosts/cli/package/debian-package.ts";
import { resticFiles } from "../../../src/features/hosts/cli/package/downloads.ts";
import { prefixFiles } from "../../../src/features/hosts/cli/package/installation.ts";
import { ownPackage } from "../../../src/features/hosts/cli/package/own-package.ts";
import { packageFor, packageToUpgrade } from "../../../src/features/hosts/core/packages.ts";
import { RESTIC_VERSION, resticUrls } from "../../../src/features/hosts/core/pins.ts";
import { sourceHash } from "../../../tools/release/commit.ts";
import { thisMachine } from "../../../tools/release/packages.ts";
import { buildRecord } from "../../../tools/release/runtime-files.ts";
import { inProcessCli } from "../../cli/run-in-process.ts";
import { testNeeding } from "../../support/requirements.ts";
import { NEW, OLD, PACKAGES, facts } from "./support.ts";

function temporaryFolder(t: ExecutionContext): string {
  const folder = mkdtempSync(join(tmpdir(), "skein-package-"));
  t.teardown(() => rmSync(folder, { recursive: true }));
  return folder;
}

testNeeding("dpkg-deb")("debianPackage: dpkg reads it, and two builds are equal", async (t) => {
  const record = buildRecord();
  const folder = temporaryFolder(t);
  const build = (): Promise<Buffer> =>
    debianPackage(record, "arm64", prefixFiles(record, "arm64"), { level: 0 });
  const bytes = await build();
  writeFileSync(join(folder, "skein.deb"), bytes);
  const sh = (script: string): string =>
    execFileSync("sh", ["-ec", script], { cwd: folder, encoding: "utf8" });

  t.true(bytes.equals(await build()));
  t.is(String(arMember(bytes, "debian-binary")), "2.0\n");
  t.is(
    sh("dpkg-deb -f skein.deb Version Architecture"),
    `Version: ${record.version}\nArchitecture: arm64\n`,
  );
  t.regex(sh("dpkg-deb -f skein.deb Recommends"), /btrfs-progs/);
  const list = sh("dpkg-deb -c skein.deb");
  t.regex(list, /^-rwxr-xr-x root\/root .* \.\/usr\/bin\/skeind$/m);
  t.regex(list, /^-rw-r--r-- root\/root .* \.\/usr\/share\/man\/man1\/skein-node-add\.1\.gz$/m);
  t.regex(list, /^drwxr-xr-x root\/root .* \.\/etc\/skein\/$/m);
  t.regex(list, /^-rw-r--r-- root\/root .* \.\/etc\/needrestart\/conf\.d\/skeind\.conf$/m);
  t.is(sh("dpkg-deb -I skein.deb conffiles"), "/etc/needrestart/conf.d/skeind.conf\n");
  t.regex(list, /zsh\/vendor-completions\/_skein$/m);
  t.deepEqual([...new Set(list.match(/linux-\w+/g))], ["linux-arm64"]);
  t.regex(
    sh(`dpkg-deb -R skein.deb root; cd root; md5sum --check --quiet DEBIAN/md5sums
      test -x DEBIAN/postinst; cat usr/lib/systemd/system/skeind.service`),
    /^ExecStart=\/usr\/bin\/skeind /m,
  );
});

test("ownPackage: a restic with a wrong checksum is refused, from the cache and from the mirror", async (t) => {
  const folder = temporaryFolder(t);
  const paths: string[] = [];
  const mirror = createServer(({ url = "" }, response) => {
    paths.push(url);
    response.writeHead(url.startsWith("/debian/") ? 200 : 404).end("not restic");
  });
  await once(mirror.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => mirror.close().closeAllConnections());
  mkdirSync(join(folder, "skein"));
  writeFileSync(join(folder, `skein/restic-amd64-${RESTIC_VERSION}.deb`), "damaged");
  const write = (path: string): Promise<Buffer> => {
    const url = `http://127.0.0.1:${(mirror.address() as AddressInfo).port}${path}`;
    const laptop = thisMachine({ XDG_CACHE_HOME: folder, SKEIN_DEBIAN_MIRROR: url });
    const stdout = { ...laptop.stdout, write: () => undefined };
    return ownPackage({ ...laptop, stdout }, buildRecord(), "amd64", { needsRestic: true });
  };

  await t.throwsAsync(write("/debian/"), { message: /wrong checksum\nSet SKEIN_DEBIAN_MIRROR/ });
  await t.throwsAsync(write("/other"), { message: /HTTP status 404/ });

  t.regex(paths[0] ?? "", /^\/debian\/pool\/main\/r\/restic\/restic_[^+]+_amd64\.deb$/);
  t.is(readdirSync(join(folder, "skein")).length, 1);
});

test("resticFiles: a mirror that throttles or drops the connection is asked again", async (t) => {
  let requests = 0;
  const mirror = createServer((request, response) => {
    if (++requests === 1) request.socket.destroy();
    else response.writeHead(requests === 2 ? 429 : 404).end();
  });
  await once(mirror.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => mirror.close().closeAllConnections());
  const url = `http://127.0.0.1:${(mirror.address() as AddressInfo).port}`;
  const env = { XDG_CACHE_HOME: temporaryFolder(t), SKEIN_DEBIAN_MIRROR: url };

  const files = await resticFiles(inProcessCli({ env }), "amd64");

  t.regex(files.ok ? "" : files.error, /HTTP status 404/);
  t.is(requests, 3);
});

test("PackageCache: a file replaces its earlier versions, and an unusable folder is named", async (t) => {
  const folder = temporaryFolder(t);
  const cache = new PackageCache({ XDG_CACHE_HOME: folder });
  for (const name of ["a-1", "b-1", "a-2"]) await cache.write(name, name[0]!, Buffer.from(name));

  t.deepEqual(readdirSync(cache.path), ["a-2", "b-1"]);
  await t.throwsAsync(
    new PackageCache({ HOME: join(cache.path, "a-2") }).write("c", "c", Buffer.alloc(0)),
    { message: /cannot write to .*a-2\/\.cache\/skein \(ENOTDIR\).*XDG_CACHE_HOME/ },
  );
});

test("resticUrls: the snapshot archive follows apt's mirror, but not a named one", (t) => {
  const hostsOf = (mirror: Parameters<typeof resticUrls>[1]): readonly string[] =>
    resticUrls("amd64", mirror).map((url) => new URL(url).hostname.split(".")[0] ?? "");

  t.deepEqual(hostsOf({}), ["deb", "snapshot"]);
  t.deepEqual(hostsOf({ ofApt: "http://apt.invalid/debian" }), ["apt", "snapshot"]);
  t.deepEqual(hostsOf({ named: "http://named.invalid" }), ["named"]);
});

test("packageFor: this program's own version wins, unless a file is newer", (t) => {
  const pathFor = (ownVersion: string, architecture = "amd64"): string => {
    const found = packageFor(facts("a", { architecture }), { ...PACKAGES, ownVersion });
    return found.ok ? (found.value.path ?? "own") : found.error;
  };

  t.is(pathFor(NEW), "own");
  t.is(pathFor(NEW, "arm64"), "own");
  t.is(pathFor(OLD), `dist/skein_${NEW}_amd64.deb`);
  t.regex(pathFor(NEW, "riscv64"), /cannot install on Debian on riscv64/);
});

test("packageToUpgrade: a host that was added without restic gets the same version again", (t) => {
  const current = { packageVersion: NEW, commit: "0123abcd-dirty", isPackageComplete: true };
  const source = { ...PACKAGES, ownVersion: NEW };

  t.like(packageToUpgrade(facts("a", current), source), { value: { version: NEW } });
  t.deepEqual(packageToUpgrade(facts("a", { ...current, hasRestic: true }), source), {
    ok: true,
    value: undefined,
  });
});

test("package: has the entry recipes to which the manual links", (t) => {
  const files = prefixFiles(buildRecord(), "arm64");
  t.true(files.has("share/doc/skein/deploy/entry/nsupdate/update.sh"));
});

test("package: has the schema of x-skein", (t) => {
  const files = prefixFiles(buildRecord(), "arm64");
  t.true(files.has("share/doc/skein/docs/reference/x-skein.schema.json"));
});

test("packageToUpgrade: builds without git are the same only if their sources are", (t) => {
  const isUpgraded = (packageVersion: string, ownVersion: string): boolean | string => {
    const commit = packageVersion.split(".").at(-1)!;
    const host = facts("a", { packageVersion, commit, isPackageComplete: true, hasRestic: true });
    const found = packageToUpgrade(host, { path: "", files: [], ownVersion });
    return found.ok ? found.value !== undefined : found.error;
  };

  t.true(isUpgraded("0.3.0+20270101000000.unknown", "0.4.0+20270102000000.unknown"));
  t.true(isUpgraded("0.5.0+20270101000000.src1", "0.5.0+20270102000000.src2"));
  t.false(isUpgraded("0.5.0+20270102000000.src1", "0.5.0+20270101000000.src1"));
});

test("sourceHash: follows the sources, and ignores their place and hidden files", (t) => {
  const hashOf = (files: Readonly<Record<string, string>>): string => {
    const root = temporaryFolder(t);
    mkdirSync(join(root, "src"));
    for (const [name, text] of Object.entries(files)) writeFileSync(join(root, "src", name), text);
    return sourceHash(root);
  };

  t.is(hashOf({ "a.ts": "1" }), hashOf({ "a.ts": "1", ".DS_Store": "" }));
  t.not(hashOf({ "a.ts": "1" }), hashOf({ "a.ts": "2" }));
  t.not(hashOf({ "a.ts": "1" }), hashOf({ "b.ts": "1" }));
});
