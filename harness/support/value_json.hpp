// Values of a history as JSON. The caller chooses the type of document, and includes its library.
#pragma once

#include "history/value.hpp"

namespace squall::harness {

template <typename Document>
[[nodiscard]] Document value_as_json(const history::Value& value) {
    if (const history::Value::List* list = value.as_list()) {
        Document array = Document::array();
        for (const history::Value& element : *list) {
            array.push_back(value_as_json<Document>(element));
        }
        return array;
    }
    return value.as_int() != nullptr      ? Document(*value.as_int())
           : value.as_string() != nullptr ? Document(*value.as_string())
                                          : Document();
}

}  // namespace squall::harness
