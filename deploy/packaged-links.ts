// Replaces a packaged page's links to files that only the source has, such as tests, with their paths.
import { existsSync } from "node:fs";
import { join, posix } from "node:path";

export interface Folders {
  readonly source: string;
  readonly packaged: string;
}

/** `page` is its path in both folders. A link that leads nowhere in the source stays, for the tests to find. */
export function withoutSourceLinks(text: string, page: string, { source, packaged }: Folders): string {
  return text.replace(/!?\[([^[\]]*)\]\(([^)#\s:]+)(?:#[^)]*)?\)/g, (link, label: string, target: string) => {
    const path = posix.join(posix.dirname(page), target);
    if (existsSync(join(packaged, path)) || !existsSync(join(source, path))) return link;
    const isFileName = `/${path}`.endsWith(`/${label.replaceAll("`", "")}`);
    return isFileName ? `\`${path}\`` : `${label} (\`${path}\` in the source)`;
  });
}
