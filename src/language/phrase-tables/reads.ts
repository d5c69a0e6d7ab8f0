// Lists the phrases in which people ask about workloads and clusters.

import type { PhraseTable } from "../../core/verbs/phrases.ts";

const anyName = "workload rollout job cronjob spark release app dataset node";
const anyPlace = `${anyName} namespace cluster`;
const deploys = "deploy|deployment|release|rollout|version|revision";

export const readPhrases: PhraseTable = {
  status: {
    on: anyPlace,
    context: "health state status overview summary running live rollout deploy rollback restart progress",
    samples: [
      "NAME|CLUSTER",
      "WELL",
      "WELL NAME|CLUSTER|SEVERAL",
      "health|state|status|overview|summary|sitrep|rundown|situation|uptime|healthcheck !NAME",
      "health|state|status|overview|summary|sitrep|rundown|situation|uptime|healthcheck|inspect NAME",
      "how doing|going|looking|things|holding",
      "how_is|how_are",
      "getting_better|getting_worse|any_better|improving",
      "all_right|how_far|how_many_restarts",
      "is|are NAME|CLUSTER up|running|live|back|online|serving",
      "check|check_on NAME|CLUSTER",
      "how_many POD",
      "POD NAME !NAMESPACE",
      "POD count|number",
      "what|which node WORKLOAD on",
      "restart count|counts",
      "how_many restart",
      "what running|deployed|live !query|version|image|trino",
      `did|has|is ${deploys}|rollback|restart|roll WELL|go_through|through|out|land`,
      `${deploys}|rollback|restart status|progress`,
      "clusters|contexts|environments",
    ],
  },
  diagnose: {
    on: anyPlace,
    synonyms: "diagnose diagnosis diagnostics debug troubleshoot investigate triage rca analyze analyse wtf culprit",
    context:
      "error errors erroring 500 502 503 5xx NUMBER timeout timing pending restarting throwing returning start starting deploy rollout rollback release customers users night run",
    samples: [
      "BROKEN",
      "BROKEN NAME|POD",
      "keeps|always|constantly BROKEN",
      "why NAME|CLUSTER",
      "why BROKEN|error|restart|pending|timeout|500|5xx",
      "why not start|WELL|run|schedule",
      "not WELL|start|load|respond",
      "what going_on|happening|up_with|matter|the_deal|ails",
      "how_come",
      "what happened NAME",
      "root_cause|what_caused|what_causing|is_causing|cause_of|figure_out|look_into|find_out|dig_into|bottom_of|is_off|what_is_killing|what_killed|not_going_through",
      "keeps|constantly restart",
      "acting_up|playing_up|not_come_up|not_coming_up|is_off_with|off_with|messed_up|screwed_up",
      "restarting|erroring|500s|5xx|502s|503s|timing_out|pending NAME",
      "throwing|returning|giving error|NUMBER|500s|5xx",
      "should roll|rollback|restart|revert|scale NAME",
      "fix|repair NAME !fixed",
      "500s|5xx|502s|503s|504s",
      "needs_attention|need_attention|worry|worried|concerned",
      "anything|what should|need know|aware",
    ],
  },
  // Sentences that name both ends are read in src/language/guessing/phrases/connection.ts.
  reach: {
    synonyms: "connectivity reachability",
    context: "network test",
    samples: ["network_policy|netpol block|blocking WORKLOAD"],
  },
  get: [
    {
      context: "exist running there many label labelled",
      samples: ["KIND !deploy", "SHOW|what|which KIND"],
    },
    { args: "pods", synonyms: "ps", samples: ["SHOW|what|which|all pods !WORKLOAD"] },
    { args: "pods --wide", samples: ["which_node|what_node|which_nodes pods !WORKLOAD|NODE"] },
    { args: "cronjobs", samples: ["cron_jobs|crons|scheduled_jobs !spark", "SHOW|what|which|when cron"] },
    { args: "pvc", samples: ["volumes|volume_claims|disks|storage", "how_big|how_large disk|volume|pvc"] },
    { args: "hpa", samples: ["autoscalers|autoscaling", "what|which min|max|minimum|maximum replicas"] },
    { args: "nodes", samples: ["machines|hosts", "cordoned|unschedulable which|any|what"] },
    { args: "configmaps", samples: ["config_maps !OBJECT"] },
  ],
  describe: [
    {
      synonyms: "describe details detail spec config configuration settings",
      samples: [
        "info|information|about NAME",
        "show|view|see|get|display|print|what_is_in OBJECT",
        "memory|cpu|resource limits|requests",
        "limits WORKLOAD|ROLLOUT|CRONJOB !rate",
        "env|environment vars|variables",
        "env_of WORKLOAD",
        "restart_policy",
        "what|which probes|labels|annotations|ports",
        "when next run CRONJOB",
      ],
      context: "full set node map",
    },
    { args: "--yaml", synonyms: "yaml manifest json", context: "full raw" },
  ],
  logs: [
    {
      on: anyName,
      text: "grep",
      synonyms: "logs log tail stern output stdout stderr",
      context: "lines line night run follow stream container mention contain filter",
      samples: [
        "NUMBER lines",
        "what logging|printing|saying|spitting|outputting|complaining_about",
        "tail|follow|stream log",
        "log lines|output",
      ],
    },
    {
      args: "--previous",
      on: anyName,
      context: "container restart last",
      samples: [
        "log|output previous|crashed|crash|pre-crash|dead|died",
        "log|output|print|say|spit_out before crash|restart|died|die|exit|killed|fell_over|keeled_over|went_down",
      ],
    },
    {
      args: "--grep error",
      on: anyName,
      context: "lines only filter grep",
      samples: ["error|errors log WORKLOAD|ROLLOUT|CRONJOB", "error lines WORKLOAD|ROLLOUT"],
    },
  ],
  search: [
    {
      text: "text",
      context: "log logs lines mention contain containing",
      samples: [
        "grep",
        "search|find|look_for|looking_for|scan log",
        "occurrences|mentions",
        "search_for|look_for|find|search QUOTED",
        "search_for|look_for|hunt_for",
        "logged QUOTED",
        "find|search in WORKLOAD",
        "any|mention log",
      ],
    },
    {
      args: "--level error",
      context: "log logs lines messages",
      samples: [
        "errors|exceptions|stacktrace|stack_trace NAME !rate|graph|plot|chart|why|throwing|percent",
        "errors|exceptions log|lines NAMESPACE",
      ],
    },
    { args: "--level warn", context: "log logs lines messages", samples: ["warnings logged|log WORKLOAD"] },
  ],
  traces: {
    on: "workload rollout",
    synonyms: "traces trace tracing spans jaeger zipkin tempo",
    context: "slowest requests",
    samples: ["slow|slowest|failed requests|calls|endpoints"],
  },
  events: [
    { synonyms: "events", samples: ["kubernetes|k8s saying|say|complaining|whining"] },
    { args: "--warnings", samples: ["warning events", "warnings !alert"] },
  ],
  changes: {
    context: "rollback restart deploy release last down up version back",
    samples: [
      "changes !freeze|allow|block|stop",
      "what|anything|something CHANGED !can|should|how|version",
      "who|anyone|someone|somebody|anybody CHANGED !can|allowed|approve|sign",
      "did|has anyone|someone|somebody|anybody|we CHANGED",
      "did|was|were|has|have CHANGED",
      "when CHANGED last|was|did",
      "who CHANGED memory|cpu limits|requests",
      "recent|recently|latest|last|any|today deploys|deployed|deployments|changes|releases",
      "what happened",
      "what happened WORKLOAD|NAMESPACE SINCE",
      "what i miss",
      "what got_deployed|was_deployed|went_out|shipped|landed|rolled_out",
      "what|anything new|different",
    ],
  },
  top: [
    {
      args: "pods",
      context: "usage use using eat eating hog hogging most consumption resource top",
      samples: [
        "cpu|memory|resource usage|use|hog|eat|consumption|hungry !WORKLOAD|node",
        "cpu|memory !WORKLOAD|node",
        "top pods|consumers",
        "top !WORKLOAD",
        "cpu|memory pods !WORKLOAD",
      ],
    },
    {
      args: "nodes",
      context: "usage use most NODE top cpu memory",
      samples: [
        "node|NODE cpu|memory|load|usage|utilization|utilisation|capacity|busy|full|top|pressure|room|headroom|hot|overloaded",
      ],
    },
  ],
  capacity: {
    on: "namespace cluster",
    context: "room space nodes volumes disks quotas full largest biggest",
    samples: [
      "capacity review|report|planning|forecast",
      "volume|disk|quota|storage run_out|runs_out|running_out|fill_up|filling_up",
      "how_much room|headroom",
      "room_left|headroom_left !NAME",
      "have|is_there room_for|space_for|capacity_for",
      "disk|volume full !NAME",
      "can|could lose|survive|spare|afford node",
      "enough|have|any capacity|headroom !NAME",
      "enough|have headroom nodes !NAME",
    ],
  },
  history: {
    on: anyName,
    synonyms: "history revisions",
    context: "rollout deploy rollback release go roll runs",
    samples: [
      `previous|past|earlier|old|older ${deploys}|runs`,
      "what|which versions|revisions back|rollback|available",
      `${deploys}|rollback history`,
      "compare|diff|difference NUMBER NUMBER WORKLOAD|ROLLOUT !helm|RELEASE",
      "deploy_log|release_log|changelog",
      "rollback|roll_back options",
      "what can|could roll|rollback back_to|to",
      "what|which previous|prior|earlier image|tag|version|build",
      "look_like|run|running before NAME !log|crash",
    ],
  },
  versions: {
    on: "workload rollout",
    context: "running live deployed run compare across",
    samples: [
      "what|which|current|same version|image|tag|build !helm|chart",
      "version live|running|deployed",
      "version|versions|image|tag",
      "compare versions",
      "is WORKLOAD|ROLLOUT on_VERSION|at_VERSION|running_VERSION",
    ],
  },
  diff: { samples: ["diff !helm|RELEASE|APP", "preview|compare manifest|yaml"] },
  "who-can": [
    { args: "delete", samples: ["who can|allowed|able|may|permission delete|remove KIND"], context: "allowed" },
    {
      args: "get",
      samples: [
        "who can|allowed|able|may|access|permission read|see|view|get|access|list KIND",
        "who access KIND",
        "people|users|individuals can|allowed|able read|see|view|access KIND",
      ],
    },
    { args: "update", samples: ["who can|allowed|may|permission edit|change|modify|update|write KIND"] },
    { args: "create", samples: ["who can|allowed|may|permission create KIND"] },
    {
      args: "create pods/exec",
      samples: ["who|people|users can|allowed|may|permission exec|shell|ssh"],
      context: "pods",
    },
  ],
  owner: {
    synonyms: "owner ownership",
    context: "argo argocd flux helm gitops",
    samples: [
      "who|what|team owns|manages|controls|controlling|responsible|maintains",
      "managed_by|owned_by",
      "who service NAME",
      "where|which defined|source|repo|repository",
    ],
  },
  checks: [
    // Without the set, a place would be read as one.
    { args: "daily", synonyms: "checks checkup", samples: ["routine|daily|morning check"], context: "run daily" },
    { args: "drift", samples: ["config|configuration drift"] },
    {
      args: "bypass",
      samples: [
        "who|anyone|which standing|permanent|direct access|rights|admin",
        "who has|have admin|cluster-admin",
        "who|anyone can|could|able change without",
        "who|anyone can|could|able get_around|bypass|skip|circumvent approval",
      ],
      context: "admin rights access permissions",
    },
    { args: "weekly", samples: ["weekly check"], context: "run" },
    { args: "monthly", samples: ["monthly check"], context: "run" },
  ],
  help: {
    samples: [
      "hi|hello|hey|howdy|hiya|yo|good_morning !NAME",
      "help !NAME",
      "syntax|cheatsheet|commands|manual|docs|documentation|usage|menu|options|instructions !cpu|memory|NAME",
      "what can you|i do",
      "how use|work this|you|bot",
      "who_are_you|getting_started|get_started",
    ],
  },
};
