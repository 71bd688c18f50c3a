import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { debianPackage } from "../../../src/features/hosts/cli/package/debian-package.ts";
import { prefixFiles } from "../../../src/features/hosts/cli/package/installation.ts";
import { buildRecord } from "../../../tools/release/runtime-files.ts";
import { scratchDirectory } from "../../worker/engine/volumes/changing-tree.ts";
import { aptGet } from "../rig/apt.ts";
import { rigTests } from "../rig/guard.ts";
import { run } from "../rig/shell.ts";

const rigTest = await rigTests();

/** Evaluates the unpacked configuration, which includes its conf.d, and prints the arguments that it exempts. */
const EXEMPT_SCRIPT = `our (%nrconf, $LOGPREF);
  open my $file, "<", "etc/needrestart/needrestart.conf" or die $!;
  my $text = join "", <$file>;
  $text =~ s{/etc/needrestart}{etc/needrestart}g;
  eval "use strict; $text; 1" or die $@;
  my $rules = $nrconf{override_rc};
  print join " ", grep { my $unit = $_; grep { $unit =~ $_ && !$rules->{$_} } keys %$rules } @ARGV`;

rigTest(
  "needrestart: Debian's configuration exempts skeind once the package is there",
  async (t) => {
    const cwd = await scratchDirectory(t);
    const units = ["docker.service", "skeind.service", "ssh.service"];
    const exempt = (): Promise<string> => run(["perl", "-e", EXEMPT_SCRIPT, ...units], { cwd });
    // Installing it would let apt restart this machine's services.
    await aptGet(["download", "needrestart"], cwd);
    await run(["sh", "-ec", "dpkg --extract needrestart*.deb ."], { cwd });
    t.is(await exempt(), "docker.service");

    const record = buildRecord();
    const bytes = await debianPackage(record, "amd64", prefixFiles(record, "x64"), { level: 0 });
    await writeFile(join(cwd, "skein.deb"), bytes);
    await run(["dpkg", "--extract", "skein.deb", "."], { cwd });

    t.is(await exempt(), "docker.service skeind.service");
  },
);
