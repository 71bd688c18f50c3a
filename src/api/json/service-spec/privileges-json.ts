import {
  Privileges_AppArmorOpts_AppArmorMode,
  Privileges_SeccompOpts_SeccompMode,
  makePrivileges,
  makePrivileges_AppArmorOpts,
  makePrivileges_SELinuxContext,
  makePrivileges_SeccompOpts,
  type Privileges,
  type Privileges_AppArmorOpts,
  type Privileges_CredentialSpec,
  type Privileges_SELinuxContext,
  type Privileges_SeccompOpts,
} from "../../../model/generated/types.ts";
import { badRequest } from "../../api-error.ts";
import {
  always,
  mapped,
  named,
  nullable,
  omitEmpty,
  record,
  type JsonCodec,
} from "../codec/json-codec.ts";
import { base64, choice, flag, text } from "../codec/values.ts";

/** Source of a Windows credential spec. Exactly one field must be set. */
interface CredentialSpecShape {
  readonly config: string;
  readonly file: string;
  readonly registry: string;
}

const credentialSpec: JsonCodec<Privileges_CredentialSpec> = mapped(
  record<CredentialSpecShape>((fields) => ({ config: "", file: "", registry: "", ...fields }), {
    config: always("Config", text),
    file: always("File", text),
    registry: always("Registry", text),
  }),
  oneSource,
  ({ config = "", file = "", registry = "" }) => ({ config, file, registry }),
);

function oneSource(shape: CredentialSpecShape): Privileges_CredentialSpec {
  const sources = (["config", "file", "registry"] as const).filter((key) => shape[key] !== "");
  const [source, other, third] = sources;
  if (source === undefined) {
    return refuse('must either provide "file", "registry", or "config" for credential spec');
  }
  if (other !== undefined) {
    return refuse(
      third === undefined
        ? `cannot specify both "${source}" and "${other}" credential specs`
        : `cannot specify both "${source}", "${other}", and "${third}" credential specs`,
    );
  }
  return { [source]: shape[source] };
}

function refuse(problem: string): never {
  return badRequest(`invalid CredentialSpec: ${problem}`);
}

const selinuxContext: JsonCodec<Privileges_SELinuxContext> = record(makePrivileges_SELinuxContext, {
  disable: always("Disable", flag),
  user: always("User", text),
  role: always("Role", text),
  type: always("Type", text),
  level: always("Level", text),
});

const seccomp: JsonCodec<Privileges_SeccompOpts> = record(makePrivileges_SeccompOpts, {
  mode: omitEmpty(
    "Mode",
    choice(
      {
        default: Privileges_SeccompOpts_SeccompMode.DEFAULT,
        unconfined: Privileges_SeccompOpts_SeccompMode.UNCONFINED,
        custom: Privileges_SeccompOpts_SeccompMode.CUSTOM,
      },
      {
        empty: Privileges_SeccompOpts_SeccompMode.DEFAULT,
        unknown: (word) => `invalid SeccompMode: ${JSON.stringify(word)}`,
      },
    ),
  ),
  profile: omitEmpty("Profile", base64),
});

const apparmor: JsonCodec<Privileges_AppArmorOpts> = record(makePrivileges_AppArmorOpts, {
  mode: omitEmpty(
    "Mode",
    choice(
      {
        default: Privileges_AppArmorOpts_AppArmorMode.DEFAULT,
        disabled: Privileges_AppArmorOpts_AppArmorMode.DISABLED,
      },
      {
        empty: Privileges_AppArmorOpts_AppArmorMode.DEFAULT,
        unknown: (word) => `invalid AppArmorMode: ${JSON.stringify(word)}`,
      },
    ),
  ),
});

export const privileges: JsonCodec<Privileges> = named(
  "Privileges",
  record(makePrivileges, {
    credentialSpec: nullable("CredentialSpec", credentialSpec),
    selinuxContext: nullable("SELinuxContext", selinuxContext),
    seccomp: omitEmpty("Seccomp", seccomp),
    apparmor: omitEmpty("AppArmor", apparmor),
    noNewPrivileges: always("NoNewPrivileges", flag),
  }),
);
