import {
    ActionIcon,
    AppShell,
    Burger,
    Group,
    NavLink,
    ScrollArea,
    Text,
    useComputedColorScheme,
    useMantineColorScheme,
} from "@mantine/core";
import { useDisclosure } from "@mantine/hooks";
import { Moon, Sun } from "lucide-react";
import { Fragment } from "react";
import { Link, Route, Switch, useLocation } from "wouter";
import type { Session } from "../api/session";
import { Empty } from "../components/DataTable";
import { Page } from "../components/Page";
import { Account, RegionChooser } from "./Account";
import { ConnectionNotice } from "./ConnectionNotice";
import { NAVIGATION, PAGES } from "./routes";

function ThemeSwitch() {
    const { setColorScheme } = useMantineColorScheme();
    const other = useComputedColorScheme() === "dark" ? "light" : "dark";
    return (
        <ActionIcon
            variant="default"
            size="lg"
            aria-label={`Use the ${other} theme`}
            onClick={() => setColorScheme(other)}
        >
            {other === "dark" ? <Moon /> : <Sun />}
        </ActionIcon>
    );
}

export function Layout({ session }: { session: Session }) {
    const [opened, { toggle, close }] = useDisclosure();
    const [location] = useLocation();
    return (
        <AppShell
            header={{ height: 52 }}
            navbar={{ width: 216, breakpoint: "sm", collapsed: { mobile: !opened } }}
            padding={{ base: "sm", sm: "lg" }}
        >
            <AppShell.Header>
                <Group h="100%" px="md" justify="space-between" wrap="nowrap">
                    <Group gap="xs" wrap="nowrap">
                        <Burger opened={opened} onClick={toggle} hiddenFrom="sm" size="sm" aria-label="Navigation" />
                        <img src="/console/logo.svg" alt="" width={26} height={26} />
                        <Text fw={700} size="lg" visibleFrom="xs">
                            Gantry
                        </Text>
                    </Group>
                    <Group gap="xs" wrap="nowrap">
                        <RegionChooser session={session} />
                        <ThemeSwitch />
                        <Account session={session} />
                    </Group>
                </Group>
            </AppShell.Header>
            <AppShell.Navbar>
                <ScrollArea p="xs">
                    {Object.entries(NAVIGATION).map(([group, links]) => (
                        <Fragment key={group}>
                            <Text size="xs" fw={600} c="dimmed" px="sm" pt="sm" pb={4}>
                                {group}
                            </Text>
                            {links.map(([label, href, Icon]) => (
                                <NavLink
                                    key={href}
                                    component={Link}
                                    href={href}
                                    label={label}
                                    leftSection={<Icon />}
                                    onClick={close}
                                    py={6}
                                    aria-current={
                                        location === href || location.startsWith(`${href}/`) ? "page" : undefined
                                    }
                                />
                            ))}
                        </Fragment>
                    ))}
                </ScrollArea>
            </AppShell.Navbar>
            <AppShell.Main>
                <ConnectionNotice />
                <Switch>
                    {Object.entries(PAGES).map(([path, page]) => (
                        <Route key={path} path={path} component={page} />
                    ))}
                    <Route>
                        <Page title="Page not found">
                            <Empty>The console has no page at this address.</Empty>
                        </Page>
                    </Route>
                </Switch>
            </AppShell.Main>
        </AppShell>
    );
}
