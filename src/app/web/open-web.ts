// Puts the web page together: its sessions, and the pages behind them. It is loaded only if the page is on.

import type { WebConfig } from "../../core/config/config.ts";
import type { Route } from "../../core/http/route.ts";
import type { Surface } from "../../core/ports/surface.ts";
import { isRefusal } from "../../core/refusal.ts";
import { guard as catchFaults } from "../../dispatch/guard.ts";
import type { CompanySignIn } from "../../dispatch/web/deps.ts";
import { endSession } from "../../dispatch/web/sessions.ts";
import { webAuthn } from "../../integrations/webauthn/verify.ts";
import type { Dispatch } from "../dispatch.ts";
import { enrolmentRoutes } from "./enrolment.ts";
import { redirectTo, withSlashCommand } from "./page.ts";
import { webPages } from "./pages/index.ts";
import { callbackRoute } from "./sessions/callback.ts";
import { askToConfirm, confirmationRoutes } from "./sessions/confirm.ts";
import { entryRoutes } from "./sessions/enter.ts";
import { makeGuard } from "./sessions/guard.ts";
import { makeSite, paths, refusalPage, type Site } from "./sessions/site.ts";
import type { VisitorRoute } from "./visitors.ts";

interface WebParts {
  readonly config: WebConfig;
  readonly dispatch: Dispatch;
  readonly surface: Surface;
  readonly signIn: CompanySignIn | null;
}

export function webRoutes({ config, dispatch, surface, signIn }: WebParts): readonly Route[] {
  const { handling, handOverKubeconfig } = dispatch;
  const { deps } = handling;
  const site = makeSite({ ...deps, config, webAuthn, signIn });
  const guard = makeGuard(site);
  const { routes, perform } = webPages({
    surface,
    handling,
    handOverKubeconfig,
    config: deps.config,
    askToConfirm: (visitor, action, demands) => askToConfirm(site, visitor, { action, demands }),
  });

  const all = [
    ...entryRoutes(site),
    ...enrolmentRoutes(handling, site.deps),
    callbackRoute(site, guard, perform),
    ...[leaveRoute(site), ...confirmationRoutes(site, perform), ...routes].map(guard),
  ];
  return all.map((route) => ({
    ...route,
    async answer(request) {
      const answered = await catchFaults(deps, async () => route.answer(request));
      return withSlashCommand(deps.config.command, isRefusal(answered) ? refusalPage(answered) : answered);
    },
  }));
}

function leaveRoute({ deps, cookies }: Site): VisitorRoute {
  return {
    method: "POST",
    path: paths.leave,
    async answer(visitor) {
      await endSession(deps, visitor);
      return redirectTo(paths.enter, { "set-cookie": cookies.session.clear() });
    },
  };
}
