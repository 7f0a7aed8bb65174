import "./shell/styleNonce";
import "@mantine/core/styles.css";
import "./style.css";
import "./pages/pages.css";
import { createTheme, MantineProvider, v8CssVariablesResolver } from "@mantine/core";
import { QueryClientProvider } from "@tanstack/react-query";
import { createRoot } from "react-dom/client";
import { Router, type AroundNavHandler } from "wouter";
import { queries } from "./api/queries";
import { App } from "./shell/App";

const theme = createTheme({
    primaryColor: "indigo",
    primaryShade: 8,
    defaultRadius: "md",
    respectReducedMotion: true,
    headings: {
        fontWeight: "600",
        sizes: { h1: { fontSize: "1.5rem" }, h2: { fontSize: "1rem" }, h3: { fontSize: "0.875rem" } },
    },
});

/** Opens a new history entry at its top; a replaced one keeps its position. */
const navigateToTop: AroundNavHandler = (navigate, to, options) => {
    navigate(to, options);
    if (!options?.replace) scrollTo(0, 0);
};

createRoot(document.getElementById("root")!).render(
    // The default colors of the light variants miss the contrast that WCAG AA asks for.
    <MantineProvider theme={theme} cssVariablesResolver={v8CssVariablesResolver} defaultColorScheme="auto">
        <QueryClientProvider client={queries}>
            <Router base="/console" aroundNav={navigateToTop}>
                <App />
            </Router>
        </QueryClientProvider>
    </MantineProvider>,
);
