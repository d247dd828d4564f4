#include "harness/verdict/report/html.hpp"

#include "harness/verdict/report/escape.hpp"
#include "harness/verdict/report/markdown.hpp"
#include "harness/verdict/report/page_data.hpp"
#include "harness/verdict/report/page_frame.hpp"
#include "harness/verdict/report/page_plan.hpp"
#include "harness/verdict/report/web_bundle.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::report {

std::string html(const Results& results, const Material& material, const Story& story) {
    const std::string title = shortened(headline(results), 2000);
    const std::string sentence = escape_markup(title);
    std::string style;
    for (const std::string_view part : web_style()) {
        style += part;
    }
    std::string page = page_begin(title, style);
    page += "<main id=\"report\">\n<h1 class=\"verdict " +
            escape_markup(to_string(results.verdict)) + "\">" + sentence + "</h1>\n";
    if (web_script().empty()) {
        page +=
            "<p>This report is text only, because Squall was built without npm or its registry. "
            "For the timeline and the charts, build it with npm and run <code>squall report</code> "
            "on this directory.</p>\n<pre style=\"white-space: pre-wrap\">" +
            escape_markup(markdown(results, material.events, story)) + "</pre>\n";
    } else {
        page +=
            "<noscript><p>This page needs JavaScript. The file report.md in the same directory "
            "does not.</p></noscript>\n";
    }
    page += "</main>\n";
    const std::string plan = plan_element(results);
    page += plan + "<script type=\"application/json\" id=\"run\">";
    page += page_data(results, material, story, page_bytes_max - plan.size());
    page += "</script>\n<script>\n";
    for (const std::string_view part : web_script()) {
        page += part;
    }
    page += "</script>\n";
    page += page_end;
    return page;
}

}  // namespace squall::harness::report
