import {
    BellRing,
    Boxes,
    CalendarClock,
    FileJson,
    Gauge,
    KeyRound,
    Layers,
    Network,
    ScrollText,
    Server,
    ShieldCheck,
    Split,
    TextSearch,
    type LucideIcon,
} from "lucide-react";
import { lazy, type ComponentType } from "react";

export const NAVIGATION: Record<string, [label: string, path: string, icon: LucideIcon][]> = {
    Run: [
        ["Overview", "/", Gauge],
        ["Clusters", "/clusters", Boxes],
        ["Services", "/services", Layers],
        ["Task definitions", "/definitions", FileJson],
        ["Schedules", "/schedules", CalendarClock],
        ["Workers", "/workers", Server],
    ],
    Connect: [
        ["Load balancers", "/balancers", Split],
        ["Networks", "/networks", Network],
    ],
    Observe: [
        ["Logs", "/logs", TextSearch],
        ["Alarms", "/alarms", BellRing],
        ["Audit log", "/audit", ScrollText],
    ],
    Secure: [
        ["Secrets", "/secrets", KeyRound],
        ["Roles", "/roles", ShieldCheck],
    ],
};

/** Each page is loaded when it is first opened. */
export const PAGES: Record<string, ComponentType> = {
    "/": lazy(() => import("../pages/overview/Overview")),
    "/clusters/:cluster": lazy(() => import("../pages/clusters/Cluster")),
    "/definitions": lazy(() => import("../pages/definitions/Definitions")),
    "/definitions/:family/:revision?": lazy(() => import("../pages/definitions/Definition")),
    "/logs": lazy(() => import("../pages/logs/Logs")),
    "/services": lazy(() => import("../pages/services/Services")),
    "/services/:cluster/:service": lazy(() => import("../pages/services/Service")),
    "/tasks/:cluster/:task": lazy(() => import("../pages/tasks/Task")),
    "/workers": lazy(() => import("../pages/workers/Workers")),
    "/alarms": lazy(() => import("../pages/alarms/Alarms")),
    "/alarms/:name": lazy(() => import("../pages/alarms/Alarm")),
    "/audit": lazy(() => import("../pages/audit/Audit")),
    "/balancers": lazy(() => import("../pages/balancers/Balancers")),
    "/balancers/:name": lazy(() => import("../pages/balancers/Balancer")),
    "/networks": lazy(() => import("../pages/networks/Networks")),
    "/roles": lazy(() => import("../pages/roles/Roles")),
    "/roles/:name": lazy(() => import("../pages/roles/Role")),
    "/schedules": lazy(() => import("../pages/schedules/Schedules")),
    "/secrets": lazy(() => import("../pages/secrets/Secrets")),
    "/clusters": lazy(() => import("../pages/clusters/Clusters")),
};
