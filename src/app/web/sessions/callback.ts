// Serves the address to which the company's provider sends a browser back, after an entry or a confirmation.

import type { Route } from "../../../core/http/route.ts";
import { personRate } from "../../../dispatch/rate.ts";
import { confirmBySignIn } from "../../../dispatch/web/confirmations.ts";
import { enterBySignIn } from "../../../dispatch/web/entry.ts";
import { callbackPath, isAnswerTo } from "../../../dispatch/web/sign-in.ts";
import type { Perform, Visitors } from "../visitors.ts";
import { confirm } from "./confirm.ts";
import { enter } from "./enter.ts";
import type { Site } from "./site.ts";

/** Anybody can make the bot ask the provider about a code. Passkeys and open sessions don't count here. */
const entriesPerMinute = 600;

export function callbackRoute(site: Site, guard: Visitors["guard"], perform: Perform): Route {
  const { deps, cookies } = site;
  const rate = personRate("sign-ins", entriesPerMinute, "all people together");
  const route = { method: "GET", path: callbackPath } as const;

  return {
    ...route,
    answer(request) {
      // The provider was given this address, whatever a proxy made of it.
      const callback = new URL(`${deps.config.baseUrl}${callbackPath}?${request.query}`);
      const secret = cookies.confirmation.read(request);
      if (secret === null || !isAnswerTo(secret, callback))
        return enter(site, request, async (entry) => (await rate.take("all")) ?? enterBySignIn(deps, entry, callback));

      const confirming = guard({
        ...route,
        answer: (visitor) =>
          confirm(site, { visitor, request, perform }, (waiting) => confirmBySignIn(deps, waiting, callback)),
      });
      return confirming.answer(request);
    },
  };
}
