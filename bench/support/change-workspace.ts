// Describes the workspace and the workloads of the end-to-end load: three people and one Deployment for each lane.
import type { SampleCluster } from "../../demo/cluster/cluster.ts";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import { channel, defaultChannels, defaultUsergroups, defaultUsers, person } from "../../demo/slack/seed.ts";
import { deploymentOf, loadTeamOf } from "./change-load.ts";

const image = "registry.acme.example/shop/web:v1";

/** All that is asked for goes to one cluster: by default only a few changes would be carried out at once. */
export const manyExecutions = "jobs: { executions: 50, executionsPerCluster: 50 }\n";

export function changeWorkspace(lanes: number, channels: number) {
  const crowd = Array.from({ length: lanes }, (_, index) => loadTeamOf(index));
  const ids = crowd.flatMap(({ asker, voters }) => [asker, ...voters]);
  const users = ids.map((id) => person({ id, name: id.toLowerCase(), realName: id, title: "", onPage: false }));
  const bot = defaultUsers.filter(({ isBot }) => isBot).map(({ id }) => id);
  const teams = Array.from({ length: channels }, (_, index) => {
    const number = String(index).padStart(3, "0");
    return channel({ id: `C0TEAM${number}`, name: `team-${number}`, members: [...ids, ...bot] });
  });
  return {
    requesters: crowd.map(({ asker }) => asker),
    teamChannels: teams.map(({ id }) => id),
    seed: {
      users: [...defaultUsers, ...users],
      channels: [...defaultChannels.map((one) => ({ ...one, members: [...one.members, ...ids] })), ...teams],
      usergroups: defaultUsergroups.map((group) => {
        if (group.id === "S0PAYLEAD") return { ...group, users: crowd.map(({ voters }) => voters[0]) };
        return group.id === "S0PLATFRM" ? { ...group, users: crowd.map(({ voters }) => voters[1]) } : group;
      }),
    },
  };
}

export function putLanes({ objects }: SampleCluster, lanes: number): void {
  for (let index = 0; index < lanes; index += 1)
    objects.put(deployment({ namespace: "shop", name: deploymentOf({ index }), image, replicas: 1 }));
}
