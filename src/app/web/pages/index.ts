// The pages behind a session.

import type { Config } from "../../../core/config/config.ts";
import type { Surface } from "../../../core/ports/surface.ts";
import type { CommandDeps } from "../../../dispatch/handling.ts";
import type { Dispatch } from "../../dispatch.ts";
import { page } from "../page.ts";
import type { Perform, VisitorRoute, Visitors } from "../visitors.ts";

interface PagesContext {
  readonly surface: Surface;
  readonly handling: CommandDeps;
  readonly handOverKubeconfig: Dispatch["handOverKubeconfig"];
  readonly config: Config;
  readonly askToConfirm: Visitors["askToConfirm"];
}

export function webPages(_: PagesContext): { readonly routes: readonly VisitorRoute[]; readonly perform: Perform } {
  const home: VisitorRoute = {
    method: "GET",
    path: "/web",
    answer: async ({ person, csrfToken }) =>
      page(200, {
        title: person.name,
        lines: [],
        action: { kind: "form", path: "/web/leave", label: "Sign out", fields: { csrf: csrfToken } },
      }),
  };
  return { routes: [home], perform: () => Promise.reject(new Error("no page sends an action")) };
}
