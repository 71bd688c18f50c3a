export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

export interface OwnedFile extends Owner {
  readonly mode: number;
  readonly type: string;
}

const [READ, WRITE, SEARCH] = [4, 2, 1];

/** Resolves `USER[:GROUP]` with the text of an image's /etc/passwd. A named group counts as the user's own. */
export function ownerOfUser(text: string, passwd: string): Owner | undefined {
  const [user = "", group = ""] = text.split(":");
  if (user === "" || user === "root") return { uid: 0, gid: 0 };
  const rows = passwd.split("\n").map((line) => line.split(":"));
  const [, , uid = user, gid = "0"] = rows.find(([name]) => name === user) ?? [];
  if (!isId(uid) || !isId(gid)) return undefined;
  return { uid: Number(uid), gid: Number(isId(group) ? group : gid) };
}

function isId(text: string): boolean {
  return /^\d{1,10}$/.test(text);
}

/** Without `user`, returns true if every user has that access. */
export function hasAccess(file: OwnedFile, need: "read" | "write", user?: Owner): boolean {
  const bits = READ | (need === "write" ? WRITE : 0) | (file.type === "directory" ? SEARCH : 0);
  const shift = user?.uid === file.uid ? 6 : user?.gid === file.gid ? 3 : 0;
  return user?.uid === 0 || ((file.mode >> shift) & bits) === bits;
}
