import type { ContainerSpec } from "../../../../cli/engine-api/container.ts";

/** A database whose image applies these variables only to an empty data directory. */
interface Database {
  readonly variables: readonly string[];
  readonly directory: RegExp;
  /** Names another data directory. */
  readonly directoryVariable?: string;
  readonly statement: string;
}

const DATABASES: readonly Database[] = [
  {
    variables: ["POSTGRES_PASSWORD", "POSTGRESQL_PASSWORD"],
    directory: /^\/(var\/lib|bitnami)\/postgresql(\/|$)/,
    directoryVariable: "PGDATA",
    statement: "ALTER USER name PASSWORD '...'",
  },
  {
    variables: [
      "MYSQL_PASSWORD",
      "MYSQL_ROOT_PASSWORD",
      "MARIADB_PASSWORD",
      "MARIADB_ROOT_PASSWORD",
    ],
    directory: /^\/(var\/lib|bitnami)\/(mysql|mariadb)(\/|$)/,
    statement: "ALTER USER name IDENTIFIED BY '...'",
  },
  {
    variables: ["MONGO_INITDB_ROOT_PASSWORD"],
    directory: /^\/data\/db\/?$/,
    statement: "db.changeUserPassword(name, passwordPrompt())",
  },
];

/**
 * Returns a warning if a database keeps its data and gets another initial password. The data
 * directory identifies a database: its clients often share its variables, and its image may be built.
 */
export function initialPasswordWarning(
  service: string,
  before: ContainerSpec,
  after: ContainerSpec,
): string | undefined {
  const database = DATABASES.find((each) => keepsData(each, before, after));
  if (!database) return undefined;
  const differs = (read: typeof variableOf, name: string): boolean => {
    const old = read(before, name);
    const next = read(after, name);
    return old !== "" && next !== "" && old !== next;
  };
  const changed = [
    ...database.variables.filter((name) => differs(variableOf, name)),
    ...database.variables.map((name) => `${name}_FILE`).filter((name) => differs(secretOf, name)),
  ];
  if (changed.length === 0) return undefined;
  return `${service} gets a new password in ${changed.join(" and ")}, but a database that has data keeps its old one, and rejects clients with the new one. Unless you already have, change it in the database too: "${database.statement}"`;
}

function keepsData(database: Database, before: ContainerSpec, after: ContainerSpec): boolean {
  const { directory, directoryVariable } = database;
  const custom = directoryVariable ? variableOf(after, directoryVariable) : "";
  return (after.Mounts ?? []).some(
    ({ Source: source, Target: target, ReadOnly: isReadOnly }) =>
      !!source &&
      !isReadOnly &&
      (directory.test(target) || `${custom}/`.startsWith(target.replace(/\/?$/, "/"))) &&
      before.Mounts?.some((old) => old.Source === source),
  );
}

function variableOf({ Env: env }: ContainerSpec, name: string): string {
  return env?.findLast((each) => each.startsWith(`${name}=`))?.slice(name.length + 1) ?? "";
}

/** Returns the name of the secret at the variable's path. Other contents have another name. */
function secretOf(container: ContainerSpec, name: string): string {
  const path = variableOf(container, name);
  const secret = container.Secrets?.find(
    ({ File: file }) => file && [file.Name, `/run/secrets/${file.Name}`].includes(path),
  );
  return secret?.SecretName ?? "";
}
