// Compares the spellings of a repository's address: HTTPS, SSH, scp's, with or without `.git`.

interface Address {
  readonly host: string;
  /** null for SSH on its usual port. Another port may be another server, so it must be listed in `urls`. */
  readonly port: string | null;
  readonly path: string;
}

/** The hosts that offer SSH on port 443. */
const sshHosts = new Map([
  ["ssh.github.com", "github.com"],
  ["altssh.gitlab.com", "gitlab.com"],
]);

/** All three hosts ignore the case of a repository's name. */
function parseAddress(written: string): Address | null {
  const text = written.trim().toLowerCase();
  const url = URL.parse(text.includes("://") ? text : `ssh://${text.replace(/:\/?/, "/")}`);
  if (url === null || !["https:", "http:", "ssh:"].includes(url.protocol) || url.search + url.hash !== "") return null;
  return {
    host: sshHosts.get(url.hostname) ?? url.hostname,
    port: url.protocol === "ssh:" && (["", "22"].includes(url.port) || sshHosts.has(url.hostname)) ? null : url.port,
    path: url.pathname.replace(/(\.git)?\/*$/, ""),
  };
}

export function isSameUrl(first: string, second: string): boolean {
  const [a, b] = [parseAddress(first), parseAddress(second)];
  return a !== null && b !== null && a.host === b.host && a.path === b.path && a.port === b.port;
}

/** GitHub Enterprise Server has its API below a path, the other editions on a host of its own. */
export function githubWeb(api: string): string {
  const server = api.replace(/\/api\/v3\/?$/, "");
  return server === api ? api.replace("://api.", "://") : server;
}

/** `web` is the address of the host's pages. Its path, if it has one, is no part of an SSH address. */
export function cloneUrls(web: string, name: string): readonly string[] {
  const host = URL.parse(web)?.hostname;
  return [`${web.replace(/\/+$/, "")}/${name}`, ...(host === undefined ? [] : [`ssh://${host}/${name}`])];
}
